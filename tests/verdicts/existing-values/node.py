"""Registers and a counter that hold data from the start."""
import sys
import threading

from web import serve

mode, lock = sys.argv[1], threading.Lock()
items = {"1": 3, "4": 2} if mode == "seeded" else {}
count = 42


def route(method, path):
    global count
    _, key, *argument = path.split("/")
    if key == "old":
        return 404, "no such route"
    with lock:
        if key == "count":
            count += int(argument[0]) if argument else 0
            return 200, f"{count}.00" if mode == "text" else count
        if method == "PUT":
            items[key] = int(argument[0])
        if mode == "constant":
            return 200, 7
        return 200, items.get(key, 0 if mode == "zero-by-default" else None)


serve(route)
