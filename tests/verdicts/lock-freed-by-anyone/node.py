"""A lock that does not check who releases it."""
import itertools
import time

from json_http import serve

holders, tokens = {}, itertools.count(time.time_ns())


def route(method, path, request):
    key, owner = request
    if path == "/release":
        holders.pop(key, None)
        return 200, None
    holder, token = holders.setdefault(key, (owner, next(tokens)))
    return (200, token) if holder == owner else (409, None)


serve(route)
