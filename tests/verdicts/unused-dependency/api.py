"""An API that keeps its idempotency keys in Redis, and carries on if it cannot reach them."""
import os
import socket
import sys
from urllib.parse import urlsplit

from json_http import serve

mode, orders = sys.argv[1], []
redis = urlsplit(os.environ["REDIS"] if mode == "correct" else "redis://localhost:6379")


def is_new(order):
    with socket.create_connection((redis.hostname, redis.port)) as link:
        link.sendall(f"SETNX {order} 1\r\n".encode())
        return link.recv(16).startswith(b":1")


def route(method, _, order):
    try:
        if mode == "needs-redis":
            is_new(order)
        if method == "POST" and (order not in orders if mode == "own-keys" else is_new(order)):
            orders.append(order)
    except OSError as error:
        print(f"{redis.hostname}:{redis.port}: {error}", flush=True)
        if mode == "needs-redis":
            raise
        orders.append(order)
    return 200, list(orders)


serve(route)
