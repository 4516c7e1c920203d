"""Locks that are always granted, and the values that they guard."""
import collections
import sys
import threading

from json_http import serve

mode, lock = sys.argv[1], threading.Lock()
granted, seen, values = collections.Counter(), collections.Counter(), {}


def route(method, path, body):
    with lock:
        if method == "GET":
            return 200, values.get(path)
        if method == "POST":
            granted[path] += 1
            return 200, granted[path]
        if body["token"] < seen[path]:
            if mode == "fails-late":
                values[path] = body["value"]
            return 500 if mode == "fails-late" else 409, "stale token"
        seen[path] = body["token"]
        if mode in ("correct", "fails-late") or (mode == "drops-half" and body["value"] % 2):
            values[path] = body["value"]
        return 200, {}


serve(route)
