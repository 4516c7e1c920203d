"""A queue that delays elements by 3 s or more. It starts with an old one, and may drop some."""
import sys
import threading
import time

from json_http import serve

mode, lock, queue, requests = sys.argv[1], threading.Lock(), [(0.0, 900)], []


def delay():
    return {"late": 6, "trickles": 0.8 * requests.count("/push")}.get(mode, 3)


def route(_, path, body):
    with lock:
        requests.append(path)
        if len(requests) == 1:
            return 500, "not connected yet"
        if not queue and "/push" in requests and "/push" not in requests[-40:]:
            print("drained", flush=True)
        if path == "/pop":
            return 200, queue.pop(0)[1] if queue and queue[0][0] < time.monotonic() else None
        if mode != "drops" or body not in (5, 6):
            queue.append((time.monotonic() + delay(), body))
        return 200, None


serve(route)
