"""An API in front of node.py. The second replica may cache what it reads, for 1 s or for good."""
import sys
import time

from json_http import call, serve

store, node, mode = sys.argv[1:]
cache, start = {}, time.monotonic()


def route(method, path, body):
    if method != "GET" or not node.endswith("2"):
        response = call(store, method, path, body)
        return 409 if response == "stale token" else 200, response
    second = int(time.monotonic() - start)
    if mode == "frozen" and second >= 2:
        return 200, cache.get((path, 1))
    if (path, second) not in cache:
        cache[path, second] = call(store, method, path)
    return 200, cache[path, second]


serve(route)
