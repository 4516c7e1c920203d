"""Queues an order and answers 202. The worker ships it."""
import sys

from json_http import call, serve


def route(method, path, order):
    if method == "GET":
        return 200, call(sys.argv[1], "GET", "/shipped")
    call(sys.argv[1], "PUT", "/queue", order)
    return 202, {}


serve(route)
