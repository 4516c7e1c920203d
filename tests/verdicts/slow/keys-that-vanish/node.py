"""A store in memory. Its mode gives it a bug or an unusual design."""
import os
import queue
import threading
import time

from json_http import serve

mode = os.environ["MODE"]
values = {}
lock = threading.Lock()
pending = queue.Queue()


def apply(key, value):
    with lock:
        values.pop(key, None)
        if value is not None:
            values[key] = value
        elif mode == "deletes-others" and int(key) < 60:
            values.pop(str(int(key) + 1), None)


def apply_late():
    while True:
        due, key, value = pending.get()
        time.sleep(max(0, due - time.monotonic()))
        apply(key, value)


def route(method, path, body):
    key = path.rpartition("/")[2]
    if method == "GET":
        with lock:
            return 200, values.get(key)
    if mode == "late":
        pending.put((time.monotonic() + 0.3, key, body))
    else:
        apply(key, body)
    return 200, {}


threading.Thread(target=apply_late, daemon=True).start()
serve(route)
