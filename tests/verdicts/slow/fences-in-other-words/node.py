"""Locks that are always granted and the values that they guard, with responses in several forms."""
import collections
import sys
import threading

from json_http import serve

mode, lock = sys.argv[1], threading.Lock()
granted, seen, values = collections.Counter(), collections.Counter(), {}


def route(method, path, body):
    with lock:
        if method == "GET":
            if mode.startswith("proxy") and path in values and granted[path] % 5 == 4:
                return 404, b"404 page not found"
            if mode.startswith("forgets") and granted[path] % 5 == 4:
                values.pop(path, None)
            if path not in values and mode.endswith("404"):
                return 404, "no such key"
            if path not in values and mode.endswith("zero"):
                return 200, 0
            return 200, str(values[path]) if path in values else None
        if mode == "no-writes-404" and method == "PUT":
            return 503, "null value in column token"
        if mode == "wedges" and granted.total() > 30:
            return 409, "locked"
        if method == "POST":
            granted[path] += 1
            if mode == "exists" and granted[path] % 2 == 0:
                return 200, {"success": False, "error": "lock already exists", "token": 1}
            if mode == "flags" and granted[path] % 3 == 0:
                return 200, {"locked": False, "token": 0}
            return 200, {"token": granted[path]}
        token = body.get("token", seen[path])
        is_current = token >= seen[path]
        if is_current:
            seen[path] = token
        if is_current or mode == "leaks":
            values[path] = body["value"]
        if mode == "flags":
            return 200, {"accepted": is_current}
        if mode == "current":
            return 200, {"token": seen[path]}
        if mode == "echoes" and is_current:
            return 200, {"token": body.get("token")}
        if mode == "rows":
            return 200, {"updated": int(is_current)}
        return (200, {}) if is_current else (409, "stale token")


serve(route)
