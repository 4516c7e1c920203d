"""A queue, IDs and a lock whose release does nothing."""
import itertools
import threading

from json_http import serve

lock, numbers, queue, owners = threading.Lock(), itertools.count(1), [], {}


def route(method, path, body):
    with lock:
        if path == "/id":
            number = next(numbers)
            return 200, {"INCR": [False, "LOADING the dataset"] if 10 < number < 15 else number}
        if path == "/push":
            queue.append(str(body.get("n")))
        elif path == "/pop":
            return 200, {"data": queue.pop(0) if queue else None, "left": len(queue)}
        elif method == "PUT":
            return 200 if owners.setdefault(path, body) == body else 409, 1
        return 200, None


serve(route)
