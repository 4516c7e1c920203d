"""Registers whose responses have no field for a missing value."""
import itertools
import sys

from json_http import serve

mode, items, reads = sys.argv[1], {}, itertools.count()


def route(method, key, value):
    if method == "PUT":
        wrong = {"forgets": {}, "damages": {"revision": 1}}
        items[key] = wrong[mode] if mode in wrong and value % 3 == 0 else {"value": value}
    elif mode == "busy" and next(reads) % 7 == 6:
        return 200, {"busy": True}
    return 200, {"key": key, **items.get(key, {})}


serve(route)
