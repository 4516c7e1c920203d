"""A counter, a set, a bank and locks on n1. The others copy its state, and refuse updates."""
import itertools
import sys
import threading
import time

from json_http import call, serve

node, mode, lock, tokens = sys.argv[1], sys.argv[2], threading.Lock(), itertools.count(1)
state = {"count": 0, "items": [], "balances": {str(a): 1000 for a in range(8)}}
owners, kept = {}, []  # `kept` has the updates that only this node has applied


def copy_state():
    while True:
        time.sleep(20 if mode == "slow" else 0.2)
        try:
            state.update(call("n1", "GET", "/state"))
        except OSError:
            pass


def move(balances, transfer):
    balances[str(transfer["from"])] -= transfer["amount"]
    balances[str(transfer["to"])] += transfer["amount"]


def update(path, body):
    if path in ("/acquire", "/release"):
        if owners.get(body["key"]) != (None if path == "/acquire" else body["owner"]):
            return 409, "taken"
        owners[body["key"]] = body["owner"] if path == "/acquire" else None
        return 200, {"token": next(tokens)}
    if path == "/count":
        state["count"] += body
    elif path == "/items":
        state["items"].append(body)
    else:
        move(state["balances"], body)
    return 200, {}


def read(name):
    if name == "count":
        return state["count"] + sum(kept)
    if name == "items":
        return state["items"]
    balances = dict(state["balances"])
    for transfer in kept:
        move(balances, transfer)
    return balances


def route(method, path, body):
    with lock:
        if method == "GET":
            return 200, dict(state) if path == "/state" else read(path[1:])
        if mode == "diverges" and node == "n3":
            kept.append(body)
            return 500, "cannot reach the primary"
        if node == "n1":
            return update(path, body)
        return (409, "not the leader") if mode == "conflict" else (421, "ask n1")


if node != "n1":
    threading.Thread(target=copy_state, daemon=True).start()
serve(route)
