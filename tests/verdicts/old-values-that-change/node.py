"""Registers whose unwritten keys have an old value. In one mode, it becomes random."""
import random
import sys

from json_http import serve

values = {}


def route(method, path, body):
    if method == "PUT":
        values[path] = body
    if sys.argv[1] == "garbage" and len(values) > 2 and path not in values:
        return 200, random.randrange(10**9, 2 * 10**9)
    return 200, values.get(path, 7)


serve(route)
