"""A counter that starts at 500 and doubles each add, and registers whose writes fail."""
import threading

from json_http import serve

count, lock = 500, threading.Lock()


def route(method, path, body):
    global count
    if path == "/count":
        with lock:
            count += 2 * body["by"] if method == "POST" else 0
            return 200, count
    if method == "GET":
        return 200, None
    print("KeyError: 'val'", flush=True)
    return 500, "Internal Server Error"


serve(route)
