"""A counter that starts at 4200. As in SQL, adding a missing amount makes it null."""
import threading

from json_http import serve

lock, row = threading.Lock(), {"n": 4200}


def route(method, path, body):
    with lock:
        if method == "POST":
            row["n"] = row["n"] + body["d"] if "d" in body else None
            return 200, {}
        return 200, dict(row)


serve(route)
