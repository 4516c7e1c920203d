"""A counter, a set, a queue and carts whose updates take effect 3 s after they are acknowledged."""
import threading
import time

from json_http import serve

state, lock = {}, threading.Lock()


def apply(path, body, method):
    with lock:
        if method == "POST":
            state.setdefault(path, []).append(body)
        elif body in state.get(path, []):
            state[path].remove(body)


def route(method, path, body):
    if method != "GET":
        threading.Timer(3, apply, [path, body, method]).start()
        return 200, True
    if path.startswith("/cart"):
        time.sleep(0.05)
    with lock:
        values = state.setdefault(path, [])
        if path == "/queue":
            return 200, values.pop(0) if values else None
        return 200, sum(values) if path == "/counter" else list(values)


serve(route)
