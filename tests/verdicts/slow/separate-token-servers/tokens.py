"""A single server for IDs and locks, which numbers both with one counter."""
import itertools
import sys
import threading

from json_http import serve

numbers, holders, lock = itertools.count(1), {}, threading.Lock()
repeats = sys.argv[1] == "repeats"


def route(method, path, _):
    kind, *arguments = path[1:].split("/")
    with lock:
        if kind == "ids":
            return 200, next(numbers) // (2 if repeats else 1)
        key, owner = arguments
        if method == "POST" and key not in holders:
            holders[key] = owner
            return 200, next(numbers)
        if method == "PUT" and holders.get(key) == owner:
            del holders[key]
            return 200, None
        return 409, "held by somebody else"


serve(route)
