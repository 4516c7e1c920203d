"""A set and a counter whose updates from after the first second all show 7 s after the last."""
import time

from web import serve

updates = []


def route(method, path):
    now = time.monotonic()
    if method == "POST":
        updates.append((now, int(path.rsplit("/", 1)[1])))
        return 200, {}
    shown = [n for at, n in list(updates) if at < updates[0][0] + 1 or now > updates[-1][0] + 7]
    return 200, sum(shown) if path == "/sum" else shown


serve(route)
