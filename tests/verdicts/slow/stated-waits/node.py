"""A counter, a set and a queue whose updates take effect 3 s after they are acknowledged."""
import threading

from json_http import serve

state, lock = {"/counter": [], "/set": [], "/queue": []}, threading.Lock()


def route(method, path, body):
    values = state[path]
    if method != "GET":
        threading.Timer(3, values.append, [body]).start()
        return 200, True
    with lock:
        if path == "/queue":
            return 200, values.pop(0) if values else None
        return 200, sum(values) if path == "/counter" else list(values)


serve(route)
