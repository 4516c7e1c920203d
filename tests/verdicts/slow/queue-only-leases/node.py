"""A queue that hides a dequeued item for some seconds, instead of deleting it."""
import sys
import threading
import time

from json_http import serve

lock, visible_at = threading.Lock(), {}


def route(method, _, body):
    with lock:
        if method == "PUT":
            visible_at[body] = 0
            return 200, None
        item = next((item for item, at in visible_at.items() if at < time.monotonic()), None)
        if item is not None:
            visible_at[item] = time.monotonic() + int(sys.argv[1])
        return 200, item


serve(route)
