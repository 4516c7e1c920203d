"""A store with deletions. In one mode, it acknowledges overwrites and drops them."""
import sys

from json_http import serve

values = {}


def route(method, path, body):
    if method == "POST":
        values.pop(path, None)
    elif method == "PUT" and (sys.argv[1] == "correct" or path not in values):
        values[path] = body
    return 200, values.get(path) if method == "GET" else {}


serve(route)
