"""Registers and a counter that hold data from the start."""
import sys
import threading
import time

from web import serve

mode, lock = sys.argv[1], threading.Lock()
items = {"1": 3, "4": 2} if mode in ("seeded", "warms-up") else {}
if mode == "earlier-run":
    items = {str(key): 1000000 + key % 5 for key in range(100)}
if mode == "later-keys":
    items = {str(key): 2 for key in range(2, 100)}
count, started = 42, time.monotonic()


def route(method, path):
    global count
    _, key, *argument = path.split("/")
    if key == "old" or key.endswith(".json"):
        return 404, "no such route"
    if mode == "warms-up" and method == "GET" and time.monotonic() < started + 1.5:
        return 503, "loading"
    if mode.startswith("error-") and method == "GET" and time.monotonic() < started + 0.8:
        return int(mode[6:]), "not connected yet"
    if mode == "unreadable-until-added" and method == "GET" and count == 42:
        return 500, "no row"
    with lock:
        if key == "count":
            count += int(argument[0]) if argument else int(method == "PUT")
            backlog = {"backlog": 20, "restless": 10**6}.get(mode, 0)
            earlier_jobs = min(int((time.monotonic() - started) * 20), backlog)
            return 200, f"{count}.00" if mode == "text" else count + earlier_jobs
        if method == "PUT" and mode.startswith("narrow") and int(argument[0]) >= 2**15:
            return 422, "too large"
        if method == "PUT" and not (mode == "narrow-write-once" and key in items):
            items[key] = int(argument[0])
        if mode == "constant":
            return 200, 7
        if mode == "zero-16-bits":
            return 200, items.get(key, 0) % 2**16
        if mode == "leaks" and key not in items and items:
            return 200, next(iter(items.values()))
        default = 0 if mode.startswith("zero") else 1 if mode.startswith("narrow") else None
        return 200, items.get(key, default)


serve(route)
