"""An API, and a worker that signs something a second after it starts."""
import os
import sys
import time

from json_http import serve

KEY = os.getenv("SHOP_SIGNING_KEY")
DEBUG = os.getenv("SHOP_DEBUG")
orders = []


def handle(method, _path, body):
    if method == "GET":
        return 200, orders
    if body not in orders:
        orders.append(body)
    return 200, True


if sys.argv[1] == "api":
    serve(handle)
time.sleep(1)
if sys.argv[1] == "named":
    KEY.encode()
elif sys.argv[1] == "direct":
    os.environ.get("SHOP_SALT").encode()
else:
    print(DEBUG or {}.get("order").encode())
