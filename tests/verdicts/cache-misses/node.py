"""A cache by itself. It may evict values, or keep an old value or the absence of one for good."""
import itertools
import sys

from json_http import serve

mode, values, kept, reads = sys.argv[1], {}, {}, itertools.count()


def route(method, path, body):
    if method == "PUT":
        values[path] = body
        return 200, {}
    if "evicts" in mode and next(reads) % 10 == 0:
        values.pop(path, None)
    if mode == "keeps-absence" and path == "/1":
        return 200, None
    if "stale" in mode and path in values:
        return 200, kept.setdefault(path, values[path])
    return 200, values.get(path)


serve(route)
