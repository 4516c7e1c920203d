"""Rejects every fifth payment with status 422. Its row is pending for a moment, and then stays."""
import sys
import threading
import time

from web import serve

rows, lock = {}, threading.Lock()


def route(method, path):
    if method == "GET":
        with lock:
            return 200, [{"n": n, "status": status} for n, status in rows.items()]
    order = int(path.rsplit("/", 1)[1])
    is_declined = order % 5 == 4
    with lock:
        rows.setdefault(order, "pending")
    time.sleep(0.05)
    with lock:
        rows[order] = sys.argv[1] if is_declined else "paid"
    return (422, {"error": "card declined"}) if is_declined else (200, {})


serve(route)
