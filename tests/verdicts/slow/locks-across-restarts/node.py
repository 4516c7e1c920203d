"""Locks in a file. The mode `tokens` forgets the last token. Also plain registers."""
import json
import os
import sys
import threading

from json_http import serve

mode, file = sys.argv[1], sys.argv[2] + "/locks.json"
lock, state, values = threading.Lock(), {"owners": {}, "token": 0}, {}
if os.path.exists(file):
    with open(file) as stored:
        state = json.load(stored)
if mode == "tokens":
    state["token"] = 0


def store():
    with open(file + ".new", "w") as new:
        json.dump(state, new)
    os.replace(file + ".new", file)


def route(method, path, body):
    _, kind, key, *owner = path.split("/")
    with lock:
        if kind == "keys":
            if method == "POST" and values.get(key) != body["from"]:
                return 409, None
            if method != "GET":
                values[key] = body.get("to", 0)
            return 200, values.get(key)
        if method == "POST":
            if key in state["owners"]:
                return 409, None
            state["owners"][key] = owner
            state["token"] += 1
            store()
            return 200, state["token"]
        if state["owners"].get(key) != owner:
            return 403, None
        del state["owners"][key]
        store()
        return 200, True


serve(route)
