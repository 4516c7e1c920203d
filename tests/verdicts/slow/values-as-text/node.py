"""A counter, a queue and a lock that return numbers as strings. The mode adds an oddity."""
import itertools
import sys
import threading

from json_http import serve

mode, lock, tokens, reads = sys.argv[1], threading.Lock(), itertools.count(1), itertools.count()
state, queue, owners = {"count": 0}, [], {}


def count():
    is_spoiled = next(reads) % 10 == 9
    if is_spoiled and mode in ("garbled", "empty"):
        return f"\0\0{state['count']}xx" if mode == "garbled" else ""
    return f"{state['count']}.00"


def lock_route(method, key, owner):
    if method == "PUT":
        if mode == "reentrant" and owners.get(key, (None,))[0] == owner:
            return 200, owners[key][1]
        if key in owners:
            return 409, None
        owners[key] = owner, str(next(tokens))
        return 200, owners[key][1]
    if mode == "reentrant" and next(reads) % 3 == 0:
        return 409, None
    if owners.get(key, (None,))[0] == owner or mode == "anyone-releases":
        owners.pop(key, None)
        return 200, None
    return (200 if mode == "ignores-releases" else 409), None


def route(method, path, body):
    with lock:
        if path == "/count" and method == "GET":
            return 200, count()
        if path == "/count":
            state["count"] += body
        elif path == "/push":
            queue.append(str(body))
        elif path == "/pop":
            return 200, queue.pop(0) if queue else None
        else:
            return lock_route(method, *path.split("/")[2:])
        return 200, None


serve(route)
