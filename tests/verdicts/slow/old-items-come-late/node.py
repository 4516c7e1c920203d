"""A queue and a counter whose old data is not there, or not all there, when the load begins."""
import itertools
import sys
import threading
import time

from json_http import serve

mode, lock, adds = sys.argv[1], threading.Lock(), itertools.count(1)
queue = list(range(1, 200)) if mode == "backlog" else []
count = 0


def route(method, path, body):
    global count
    with lock:
        if path == "/count" and method == "GET":
            return 200, count
        if path == "/count":
            add = next(adds)
            count += body * (2 if mode == "doubles" and add == 20 else 1)
            count += 1000 if mode == "loads-late" and add == 1 else 0
            return 200, {}
        if method == "PUT":
            is_tenth = next(adds) == 10
            queue.extend([900001] if is_tenth and mode in ("delayed", "corrupts") else [])
            queue.extend([] if is_tenth and mode == "corrupts" else [body])
            return 200, {}
        time.sleep(0.01 if mode == "backlog" else 0)
        return 200, queue.pop(0) if queue else b"Queue is empty" if mode == "text" else None


serve(route)
