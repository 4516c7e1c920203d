"""Nodes of a store that warm up for 6 s after a restart. They keep their data on n1."""
import itertools
import os
import socket
import sys
import threading
import time

from json_http import call, serve

data = sys.argv[1]
ready = time.monotonic() + (6 if os.path.exists(data + "/items") else 0)
log = open(data + "/items", "a+", buffering=1)
log.seek(0)
items = [int(line) for line in log]
owners, tokens, mutex = {}, itertools.count(1), threading.Lock()


def use_lock(method, path, owner):
    with mutex:
        if method == "POST" and path not in owners:
            owners[path] = owner
            return {"token": next(tokens)}
        if method == "PUT" and owners.get(path) == owner:
            return {"released": owners.pop(path) == owner}
        return None


def route(method, path, item):
    if time.monotonic() < ready:
        return 503, "warming up"
    if socket.gethostname() != "n1":
        answer = call("n1", method, path, item)
        return 409 if answer is None else 200, answer
    if path.startswith("/locks"):
        answer = use_lock(method, path, item)
        return 409 if answer is None else 200, answer
    if method == "POST":
        log.write(f"{item}\n")
        items.append(item)
    return 200, list(items)


serve(route)
