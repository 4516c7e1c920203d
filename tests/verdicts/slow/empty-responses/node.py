"""A queue and registers. The mode is how they say that there is no value."""
import sys
import threading

from json_http import serve

mode, lock, queue, values = sys.argv[1], threading.Lock(), [], {}
NOTHING = {
    "list": (200, {"items": []}),
    "nil": (200, {"items": None}),
    "object": (200, {}),
    "404": (404, "nothing there"),
}


def response(value):
    if value is None:
        return NOTHING[mode.rpartition("-")[2]]
    return 200, {"items": [{"value": value}]}


def route(method, path, body):
    with lock:
        if path == "/enqueue":
            if not (mode.startswith("lossy") and body == 7):
                queue.append(body)
            return 200, {}
        if path == "/peek":
            return response(queue[0] if queue else None)
        # One empty response would be legal if the enqueue of the only item were still in flight.
        if path == "/dequeue" and mode.startswith("shy") and "opened" not in values:
            if len(queue) < 15:
                return response(None)
            values["opened"] = True
        if path == "/dequeue":
            return response(queue.pop(0) if queue else None)
        if not path.startswith("/keys/"):
            return 404, "no such route"
        if method == "PUT":
            values[path] = body
        return response(values.get(path))


serve(route)
