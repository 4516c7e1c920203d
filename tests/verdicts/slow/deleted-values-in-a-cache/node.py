"""A durable store with soft deletes and a cache. The mode says what a delete does to the cache."""
import dbm.dumb
import json
import sys
import threading
import time

from json_http import serve

mode = sys.argv[2]
rows, cache, lock = dbm.dumb.open(sys.argv[1] + "/rows"), {}, threading.Lock()


def route(method, path, body):
    with lock:
        if method == "GET":
            if path not in cache or cache[path][1] < time.monotonic():
                lifetime = 3 if mode == "expires" else 3600
                cache[path] = json.loads(rows.get(path, "null")), time.monotonic() + lifetime
            row = {"value": cache[path][0]}
            return 200, row | ({"deleted_at": "2999-12-31"} if mode == "placeholder" else {})
        rows[path] = json.dumps(body)
        rows.sync()
        if method == "PUT" or mode == "placeholder":
            cache[path] = body, time.monotonic() + (3 if mode == "expires" else 3600)
        return 200, {}


serve(route)
