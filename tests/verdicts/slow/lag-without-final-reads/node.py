"""A set and a queue that show an item after a second, or drop every fifth one."""
import sys
import threading
import time

from json_http import serve

drops, lock, items = sys.argv[1] == "drops", threading.Lock(), []


def route(method, path, item):
    with lock:
        due = [value for at, value in items if at <= time.monotonic()]
        if method == "GET":
            return 200, due
        if path == "/pop":
            return 200, items.pop(0)[1] if due else None
        if not drops or item % 5:
            items.append((time.monotonic() + (0 if drops else 1), item))
        return 200, None


serve(route)
