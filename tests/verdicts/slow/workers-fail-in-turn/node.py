"""An API that stores orders, and workers that each die some seconds after every start."""
import sys
import time

from json_http import serve

if sys.argv[1].startswith("worker"):
    time.sleep(3 if sys.argv[1] == "worker-1" else 4.3)
    if sys.argv[2] == "exits":
        sys.exit("giving up")
    open(sys.argv[2]).close()
orders = set()


def route(method, _path, body):
    if method == "POST":
        orders.add(body)
    return 200, sorted(orders)


serve(route)
