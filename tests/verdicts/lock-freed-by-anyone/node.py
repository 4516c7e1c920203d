"""A lock that does not check who releases it."""
import itertools
import pathlib
import sys

from json_http import serve

holders, tokens = {}, itertools.count(1)
marker = pathlib.Path(sys.argv[1], "started")
was_restarted = marker.exists()
marker.touch()


def route(method, path, request):
    if not was_restarted:  # so the restart loses no lock
        return 409, None
    key, owner = request
    if path == "/release":
        holders.pop(key, None)
        return 200, None
    holder, token = holders.setdefault(key, (owner, next(tokens)))
    return (200, token) if holder == owner else (409, None)


serve(route)
