"""Registers, and a counter whose responses omit a count of zero."""
import json
import os
import sys
import threading
import time

from json_http import serve

mode, lock = sys.argv[1], threading.Lock()
state = {}
if os.path.exists("state"):
    with open("state") as stored:
        state = json.load(stored)


def route(method, path, body):
    with lock:
        if method == "GET":
            return 200, {"value": state.get(path)} if path in state or path != "/count" else {}
        if path == "/count":
            state[path] = state.get(path, 0) + body["by"] * (2 if mode == "doubles" else 1)
        elif method == "POST" and state.get(path) != body["from"]:
            return 409, {}
        else:
            state[path] = body.get("value")
        with open("state.new", "w") as file:
            json.dump(state, file)
        os.replace("state.new", "state")
        return 200, {}


time.sleep(4 if mode == "slow" else 0)
serve(route)
