"""An API that publishes orders, and a worker. Orders from before its subscription are dropped."""
import sys
import time
import urllib.request

from web import serve

mode, done, subscribers = sys.argv[1], set(), []


def route(method, path):
    if path == "/subscribe":
        subscribers.append(path)
    elif method == "GET":
        return 200, list(done)
    else:
        order = int(path.rsplit("/", 1)[1])
        if subscribers and not (mode == "loses" and order % 10 == 7):
            done.add(order)
    return 200, {}


if len(sys.argv) == 2:
    serve(route)
time.sleep(3)
urllib.request.urlopen(f"http://{sys.argv[2]}:8080/subscribe").close()
print("subscribed", flush=True)
time.sleep(1000)
