"""Durable registers and locks. After a restart, the action named by the mode always fails."""
import os
import sys
import threading
import time

from web import serve

broken = sys.argv[1] if os.path.islink("0") else ""
lock = threading.Lock()


def route(method, path):
    _, action, key, *arguments = path.split("/")
    with lock:
        old = os.readlink(key) if os.path.islink(key) else "null"
        if action == broken:
            return 500, "the index is closed"
        if action == "read":
            return 200, old.encode()
        expected = {"write": old, "acquire": "null"}.get(action, arguments[0])
        if old != expected:
            return 409, "differs"
        new = f"new-{time.monotonic_ns()}"
        os.symlink("null" if action == "release" else arguments[-1], new)
        os.replace(new, key)
        return 200, time.monotonic_ns()


serve(route)
