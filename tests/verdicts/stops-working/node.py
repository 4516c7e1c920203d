"""Registers and locks. The mode makes one of them stop working, or start late."""
import itertools
import sys
import threading
import time

from json_http import serve

mode, lock, updates = sys.argv[1], threading.Lock(), itertools.count(1)
values, owners, first_request = {}, {}, []


def lock_route(method, key, owner):
    if method == "PUT":
        if key in owners:
            return 409, None
        owners[key] = owner
        return 200, next(updates)
    is_holder = owners.get(key) == owner
    if is_holder and not (mode == "stops" and next(updates) > 10):
        del owners[key]
    return 200, {"released": is_holder}


def route(method, path, body):
    with lock:
        if path.startswith("/lock/"):
            return lock_route(method, *path.split("/")[2:])
        if method == "GET":
            return 200, values.get(path)
        count = next(updates)
        first_request[:] = first_request or [time.monotonic()]
        if mode == "stops-late" and time.monotonic() > first_request[0] + 25:
            return 500, "cannot write"
        if (mode == "stops" and count > 20) or (mode == "warms-up" and count < 3):
            return 500, "cannot write"
        values[path] = body
        return 200, None


serve(route)
