"""Locks and registers that report every refusal and error with status 200."""
import itertools
import threading

from web import serve

lock, holders, values = threading.Lock(), {}, {}
tokens, requests = itertools.count(1), itertools.count(1)


def route(method, path):
    _, action, key, *argument = path.split("/")
    with lock:
        if action == "acquire":
            is_free = key not in holders
            holder, token = holders.setdefault(key, (argument, next(tokens)))
            return 200, {"acquired": is_free, "holder": holder, "token": token}
        if action == "release":
            if key not in holders or holders[key][0] != argument:
                return 409, "not yours"
            return 200, holders.pop(key)
        if action != "keys":
            return 404, "no such route"
        if next(requests) % 7 == 0:
            return 200, b"Error: database is locked"
        if method == "PUT":
            values[key] = int(argument[0])
        return 200, values.get(key, b"Error: sql: no rows in result set")


serve(route)
