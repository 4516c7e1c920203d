"""A store behind a cache that keeps values, but not their absence, for so many seconds."""
import sys
import time

from web import serve

items, cache = {}, {}


def route(method, path):
    _, key, *value = path.split("/")
    if method == "PUT":
        items[key] = int(value[0])
        return 200, {}
    if key in items and cache.get(key, (0, 0))[0] < time.monotonic():
        cache[key] = time.monotonic() + float(sys.argv[1]), items[key]
    return 200, cache.get(key, (0, None))[1]


serve(route)
