"""A lock that a client can release without having acquired it."""
import itertools
import pathlib
import sys
import threading

from json_http import serve

holders, granted, tokens, mutex = {}, set(), itertools.count(1), threading.Lock()
marker = pathlib.Path(sys.argv[1], "started")
was_restarted = marker.exists()
marker.touch()


def route(method, path, request):
    if not was_restarted:  # so the restart loses no lock
        return 409, None
    key, owner = request
    with mutex:
        if path == "/release":
            # The report does not name a previous holder's release, so that one frees nothing else.
            if (key, owner) not in granted or holders.get(key, [None])[0] == owner:
                holders.pop(key, None)
            granted.discard((key, owner))
            return 200, None
        holder, token = holders.setdefault(key, (owner, next(tokens)))
        if holder != owner:
            return 409, None
        granted.add((key, owner))
        return 200, token


serve(route)
