"""A durable store that behaves as its mode says once it was restarted. Others forward to n1."""
import os
import sys
import threading
import time
from pathlib import Path

from json_http import call, serve

mode, name, primary = sys.argv[1:]
lock, started, rewritten = threading.Lock(), time.monotonic(), set()
if mode == "recycles":
    threading.Timer(3, os._exit, [0]).start()
if not Path("started").exists() and mode != "loads-routes":
    mode = "plain"
Path("started").touch()
os.makedirs("keys", exist_ok=True)


def apply(method, key, body):
    file, is_starting = Path("keys", key), time.monotonic() < started + 1
    value = int(file.read_text()) if file.exists() else None
    if mode == "throttles" and is_starting:
        return 200, {"value": None, "wait": 1}
    if mode == "loads-routes" and is_starting:
        return 404, "404 page not found"
    if method == "GET":
        if mode == "starts" and is_starting:
            return 404, "The application is starting"
        if mode == "deploys" and is_starting:
            return 404, "<html>Not Found</html>"
        if mode == "corrupts" and value and key not in rewritten and is_starting:
            return 500, "checksum mismatch"
        if mode == "forgets" and key not in rewritten:
            value = None
        return (200, {"value": value}) if value is not None else (404, None)
    if mode in ("closed", "full") and not is_starting:
        return 507, f"the journal is {mode}"
    if method == "POST" and value != body[0]:
        return 409, None
    Path("next").write_text(str(body[-1]))
    os.replace("next", file)
    rewritten.add(key)
    return 202 if mode == "defers" else 200, None


def route(method, path, body):
    if name != "n1":
        is_slow = mode == "resumes-cas" and time.monotonic() < started + 4
        if method == "POST" and (mode == "stops-cas" or is_slow):
            return 503, "upstream closed"
        return call(primary, "POST", "/forwarded", [method, path[1:], body])
    with lock:
        return (200, apply(*body)) if path == "/forwarded" else apply(method, path[1:], body)


serve(route)
