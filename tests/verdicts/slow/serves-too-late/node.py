"""Nodes of a store that warm up for 6 s after a restart. They keep their data on n1."""
import os
import socket
import sys
import time

from json_http import call, serve

data = sys.argv[1]
ready = time.monotonic() + (6 if os.path.exists(data + "/items") else 0)
log = open(data + "/items", "a+", buffering=1)
log.seek(0)
items = [int(line) for line in log]


def route(method, path, item):
    if time.monotonic() < ready:
        return 503, "warming up"
    if socket.gethostname() != "n1":
        return 200, call("n1", method, path, item)
    if method == "POST":
        log.write(f"{item}\n")
        items.append(item)
    return 200, list(items)


serve(route)
