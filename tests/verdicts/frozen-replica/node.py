"""n1 stores the orders, and the others forward to it. With "frozen", n3 shows no new ones."""
import sys

from json_http import call, serve

node, peers, mode = sys.argv[1:]
first = peers.split(",")[0].split("=")[1].split(":")[0]
orders = {}


def route(method, path, body):
    if node == "n1":
        if method == "POST":
            orders[body] = True
        return 200, list(orders) if method == "GET" else True
    if method == "GET" and mode == "frozen" and node == "n3":
        return 200, call(first, method, path)[:7]
    return 200, call(first, method, path, body)


serve(route)
