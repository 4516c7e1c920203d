"""Orders with a response for repeats. In the mode `keeps`, a failed order keeps its key."""
import random
import sys
import threading
import time

from json_http import serve

mode, status = sys.argv[1], int(sys.argv[2])
lock, keys, orders = threading.Lock(), set(), []


def route(method, path, body):
    time.sleep(random.random() / 50)  # so that simultaneous copies overtake each other
    with lock:
        if method == "GET":
            return 200, list(orders)
        if body in keys:
            return status, {"cached": True}
        if random.random() < 0.05:
            keys.update([body] if mode == "keeps" else [])
            return 500, "the database is away"
        keys.add(body)
        orders.append(body)
        return 201, {"n": body}


serve(route)
