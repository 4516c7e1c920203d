"""An idempotent API for orders. The mode says what becomes of every fifth one, or of the list."""
import itertools
import os
import sys
import time

from json_http import serve

mode, was_restarted = sys.argv[1], os.path.exists("journal")
journal = open("journal", "a+", buffering=1)
journal.seek(0)
rows = {int(line): "paid" for line in journal}
reads, quota = itertools.count(), len(rows) + 10


def place(order):
    is_special = order % 5 == 0
    if is_special and mode in ("removes", "keeps"):
        rows[order] = "pending"
        time.sleep(0.1)
        if mode == "removes":
            rows.pop(order, None)
        return 422, "card declined"
    if is_special and mode == "stuck":
        return 409, "a request with this key is in progress"
    rows[order] = "failed" if mode == "fails" else "paid"
    print(order, file=journal)
    if is_special and mode == "proxy":
        return 409, "a request with this key is in progress"
    return 200, {}


def route(method, path, order):
    if method == "POST":
        if mode == "leaks" and was_restarted:
            return 429, "too many requests in flight"
        if mode == "replays" and was_restarted or mode == "stops" and len(rows) > 20:
            return (200, {}) if order in rows else (500, "no connection")
        if mode == "quota" and was_restarted and len(rows) > quota and order not in rows:
            return 402, "quota exceeded"
        if mode == "plan" and len(rows) > 90 and order not in rows:
            return 402, "upgrade your plan"
        return place(order)
    listed = [{"n": f"ORD-2027-{n}" if mode == "year" else n, "status": status}
              for n, status in dict(rows).items()]
    if mode == "pages":
        time.sleep(0.2 if was_restarted else 0)
        start = int(path.partition("from=")[2] or 0)
        has_more = start + 5 < len(listed)
        return 200, {"rows": listed[start:start + 5],
                     "next": f"/orders?from={start + 5}" if has_more else None}
    if mode == "partial" and was_restarted and next(reads) > 2:
        return 200, {"rows": listed[::2], "errors": ["shard 2 timed out"]}
    has_errors = mode == "errors" and was_restarted
    return 200, {"rows": listed, "errors": ["database unavailable"] if has_errors else []}


serve(route)
