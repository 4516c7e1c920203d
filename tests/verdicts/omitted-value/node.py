"""Registers whose responses have no field for a missing value."""
import itertools
import sys

from json_http import serve

mode, items, reads, writes = sys.argv[1], {}, itertools.count(), itertools.count()


def route(method, key, value):
    if mode == "versions":
        versions = items.setdefault(key, [])
        if method == "PUT":
            versions.append(value)
            return 200, {"created": len(versions) == 1}
        return 200, {"versions": versions[:]}
    if method == "PUT" and mode == "creates" and key in items:
        return 409, "already exists"
    if method == "PUT" and mode == "inserts":
        items.setdefault(key, {"value": value})
    elif method == "PUT":
        wrong = {"forgets": {}, "damages": {"revision": 1}}
        # Later writes repair every key, so the final reads show nothing.
        is_wrong = mode in wrong and next(writes) < 100 and value % 2 == 0
        items[key] = wrong[mode] if is_wrong else {"value": value}
    elif mode == "busy" and next(reads) % 7 == 6:
        return 200, {"busy": True}
    return 200, {"key": key, **items.get(key, {})}


serve(route)
