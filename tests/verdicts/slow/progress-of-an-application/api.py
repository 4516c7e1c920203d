"""Without any fault, it serves nobody for a while after its twentieth request."""
import itertools
import sys
import time

from json_http import call, serve

OUTAGE = 12
requests, down_until = itertools.count(), 0


def route(method, path, order):
    global down_until
    if next(requests) == 20:
        down_until = time.monotonic() + OUTAGE
    if time.monotonic() < down_until:
        return 503, "the pool is exhausted"
    return 200, call(sys.argv[1], method, path, order)


serve(route)
