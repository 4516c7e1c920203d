"""A store, an API before it, and a sidecar. The mode says how the last two behave."""
import os
import sys
import threading
import time

from json_http import call, serve

name, mode, store = sys.argv[1:4]
is_restarted = os.path.exists("started")
os.makedirs("started", exist_ok=True)
items = set()


def keep(_method, path, item):
    if path == "/reset":
        items.clear()
    elif item is not None:
        items.add(item)
    return 200, list(items)


def forward(method, _path, item):
    if method == "GET":
        time.sleep(600 if is_restarted and mode == "reads-hang" else 0)
        return 200, call(store, "GET", "/")
    if is_restarted and mode == "wedged":
        return 503, "write queue is full"
    if name == "api-2" and mode == "one-broken":
        return 500, "writer is closed"
    call(store, "POST", "/", item)
    return 200, {}


if name == "store":
    serve(keep)
if name.startswith("api"):
    if is_restarted and mode == "dies-again":
        threading.Timer(1.5, os._exit, [1]).start()
    serve(forward)
threading.Thread(target=serve, args=[keep], daemon=True).start()
if is_restarted and mode == "unset-later":
    print(os.environ["MAIL_HOST"])
if is_restarted and mode == "poisoned" and not os.path.exists("taken"):
    os.mkdir("taken")
    time.sleep(1.5)
    print(int("12.50"))
time.sleep({"wedged": 0, "resets": 2.5, "unset": 1.2, "recycles": 2, "standby": 0}.get(mode, 600))
if mode == "resets":
    call(store, "POST", "/reset")
elif mode == "unset":
    print(os.environ["MAIL_HOST"])
elif mode == "standby":
    time.sleep(1 if is_restarted else 600)
    sys.exit("another instance is active")
