"""A queue in which each node keeps every item that belongs to it."""
import socket

from json_http import call, serve

items = []


def route(_, path, item):
    if path == "/pop":
        return 200, items.pop(0) if items else None
    owner = f"n{item % 3 + 1}"
    if owner != socket.gethostname():
        return 200, call(owner, "POST", path, item)
    items.append(item)
    return 200, None


serve(route)
