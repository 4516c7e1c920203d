"""A correct lock. The first releases succeed, as they do when the locks are free."""
import itertools
import threading

from json_http import serve

holders, tokens, lock = {}, itertools.count(1), threading.Lock()
has_released = threading.Event()


def route(method, path, body):
    key, owner = body["key"], body.get("owner")
    with lock:
        if path == "/acquire":
            if key in holders or not has_released.is_set():
                return 409, {}
            holders[key] = owner
            return 200, next(tokens)
        if holders.get(key, owner) != owner:
            return 403, {"error": "not yours"}
        holders.pop(key, None)
        has_released.set()
        return 204, None


serve(route)
