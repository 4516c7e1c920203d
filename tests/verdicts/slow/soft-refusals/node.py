"""Locks, registers and a short queue that report every refusal and error with status 200."""
import itertools
import threading

from web import serve

lock, holders, values, queue = threading.Lock(), {}, {}, []
tokens, requests = itertools.count(1), itertools.count(1)


def route(method, path):
    _, action, key, *argument = path.split("/")
    with lock:
        if action == "acquire":
            is_free = key not in holders
            holder, token = holders.setdefault(key, (argument, next(tokens)))
            return 200, {"acquired": is_free, "holder": holder, "token": token, "ttl": 0}
        if action == "release":
            if key not in holders or holders[key][0] != argument:
                return 409, "not yours"
            return 200, holders.pop(key)
        if action == "enqueue":
            if len(queue) >= 2:
                return 200, {"outcome": "no room"}
            queue.extend([] if argument and next(requests) == 3 else [int(key)])
            return 200, {"outcome": "queued"}
        if action == "dequeue":
            return 200, queue.pop(0) if queue else None
        if action != "keys":
            return 404, "no such route"
        if next(requests) % 7 == 0:
            return 200, b"Error: database is locked"
        if method == "PUT":
            values[key] = int(argument[0])
        return 200, values.get(key, b"Error: sql: no rows in result set")


serve(route)
