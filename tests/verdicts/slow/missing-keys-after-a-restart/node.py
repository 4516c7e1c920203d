"""Registers that say "found": false for a missing key. The mode says what a restart does."""
import json
import os
import sys
import threading
import time

from json_http import serve

mode, lock = sys.argv[1], threading.Lock()
mounted_at = time.monotonic() + (1 if mode == "mounts-late" and os.path.exists("log") else 0)
log = open("log", "a+", buffering=1)
log.seek(0)
items = {} if mode.startswith("forgets") else dict(map(json.loads, log))


def route(method, key, value):
    with lock:
        if time.monotonic() < mounted_at:
            return 404, "default backend"
        if method == "PUT":
            items[key] = value
            print(json.dumps([key, value]), file=log)
        if key in items:
            return 200, {"value": items[key]}
        if mode.endswith("error"):
            return 200, {"error": "key not found"}
        status = 404 if mode == "mounts-late" else 400 if mode.endswith("400") else 200
        return status, {"key": key, "found": False}


serve(route)
