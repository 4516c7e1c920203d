"""A queue, IDs, a lock whose release does nothing, and one that breaks."""
import itertools
import threading

from json_http import serve

lock, numbers, queue, owners = threading.Lock(), itertools.count(1), [], {}


def route(method, path, body):
    with lock:
        if path == "/id":
            number = next(numbers)
            return 200, {"INCR": [False, "LOADING the dataset"] if 10 < number < 15 else number}
        if path.startswith("/with/"):
            return 200, {"id": 1, path[6:]: next(numbers)}
        if path == "/push":
            queue.append(str(body.get("n")))
        elif path == "/pop":
            return 200, {"data": queue.pop(0) if queue else None, "left": len(queue)}
        elif path == "/lossy":
            item = queue.pop(0) if queue else None
            return 500 if item and item.endswith("7") else 200, {"data": item}
        elif path == "/free":
            owners.pop(body["key"] if owners.get(body["key"]) == body["owner"] else None, None)
        elif path == "/take":
            if (token := next(numbers)) > 20 and body["key"] == 1:
                return 500, None
            is_granted = owners.setdefault(body["key"], body["owner"]) == body["owner"]
            return 200 if is_granted else 409, token
        elif path == "/claim":
            owners.setdefault(body["key"], body.get("owner"))
            return 200, {"acquired": True, "token": next(numbers)}
        elif method == "PUT":
            return 200 if owners.setdefault(path, body) == body else 409, 1
        return 200, None


serve(route)
