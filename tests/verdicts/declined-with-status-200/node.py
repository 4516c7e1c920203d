"""Registers that decline a compare-and-set with status 200. The mode names the field."""
import sys
import threading

from json_http import serve

mode, lock, values = sys.argv[1], threading.Lock(), {}


def route(method, path, body):
    with lock:
        if method == "PUT":
            values[path] = body
        if method != "POST":
            return 200, values.get(path)
        matches = mode == "unconditional" or values.get(path) == body["from"]
        if matches:
            values[path] = body["to"]
        if mode == "conflict":
            return 200 if matches else 409, {}
        return 200, {mode: int(matches) if mode.endswith("Count") else matches}


serve(route)
