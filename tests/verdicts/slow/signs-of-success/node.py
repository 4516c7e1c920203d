"""A set that skips every fourth element. The path says how its responses show that."""
import itertools

from json_http import serve

items, ids = [], itertools.count()


def route(method, path, item):
    if method == "GET":
        return 200, items[:]
    if path == "/decimal":
        return 200, b'{"id": 1800000000.%09d}' % (next(ids) % item)
    if path == "/word":
        return 201, b"Created"
    if path == "/code":
        return 201, {"code": 201}
    if path == "/batch":
        first = next(ids) * item
        return 201, {"ids": [first, first + 1, first + 2]}
    if path == "/same":
        return 201, {"id": 7}
    if path in ("/login", "/id"):
        return 302 if path == "/login" else 201, {"status": "created"}
    stored, skipped = {
        "/zero": (1, 0),
        "/list": ([item], []),
        "/words": ("done", "busy" if item % 8 else "full"),
        "/lies": (1, 1),
    }[path]
    if item % 4:
        items.append(item)
    return 200, {"data": stored if item % 4 else skipped}


serve(route)
