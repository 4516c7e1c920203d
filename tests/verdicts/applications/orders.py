"""An API that stores each order once, unless its mode says otherwise."""
import gzip
import os
import sys
import threading
import time
from contextlib import nullcontext

from web import serve

mode, started, lock = sys.argv[1], time.monotonic(), threading.Lock()
journal = open(os.devnull if mode == "orders-in-memory" else "journal", "a+", buffering=1)
journal.seek(0)
orders = journal.read().split() + (["admin1", "2"] if mode == "own-rows" else [])
orders_at_start = len(orders)
if mode == "stuck-in-first-run":
    mark = os.path.join(os.path.dirname(__file__), "has-run")
    mode = "correct" if os.path.exists(mark) else "stuck-after-20"
    open(mark, "w").close()
keys = set() if mode == "keys-in-memory" else set(orders)
REJECTIONS = {"repeats-and-says-so": (422, "the order already exists"),
              "repeats-with-a-conflict": (409, {}),
              "repeats-with-any-error": (400, "bad request")}


def add(order):
    with nullcontext() if mode == "check-then-insert" else lock:
        if order in keys and not mode.startswith("no-keys"):
            return
        if mode == "one-key" and orders:
            return
        if mode == "check-then-insert":
            time.sleep(0.1)
        if mode.startswith("stuck-after-") and len(orders) >= orders_at_start + int(mode[-2:]):
            return
        keys.add(order)
        print(order, file=journal)
        orders.append(order)


def page(start):
    newest_first = orders[::-1]
    link = f'<http://orders.invalid/orders?from={start + 7}>; rel="next"'
    more = [("Link", link)] if newest_first[start + 7:] else []
    return 200, {"orders": [{"id": order} for order in newest_first[start:start + 7]]}, *more


def route(method, path):
    if mode == "slow-start" and time.monotonic() < started + 6:
        return 404, "not deployed yet"
    if not path.startswith("/orders"):
        return (500, "no handler") if path == "/broken" else (404, "no such route")
    if method == "POST":
        if mode == "error-envelope" and path.endswith("7"):
            return 200, {"ok": False}
        if mode == "error-envelope" and path.endswith(("3", "5")):
            return 200, {"status": "error"} if path.endswith("3") else {"error": "no connection"}
        if mode == "error-envelope" and path.endswith("9"):
            return 200, {"code": 400, "message": "order is required"}
        if mode.startswith("repeats-") and (path.endswith("7") or path.split("/")[2] in keys):
            add(path.split("/")[2])  # as if a proxy had sent it twice
            return REJECTIONS[mode]
        add(path.split("/")[2] if path != "/orders" else str(time.monotonic_ns()))
        return (303, {}, ("Location", "/orders")) if mode == "redirects" else (201, {})
    if mode == "nulls":
        return 200, {"orders": [{"id": None} for _ in orders]}
    if mode.startswith("count-to-"):
        return 200, {"count": len(orders[:int(mode[-2:])])}
    if mode == "gzip":
        return 200, gzip.compress(b"{}"), ("Content-Encoding", "gzip")
    if mode.endswith("pages"):
        return page(int(path.partition("from=")[2] or 0))
    pages = {"newest-17": orders[-17:], "oldest-17": orders[:17], "oldest-20": orders[:20]}
    pages["last-page"] = orders[(len(orders) - 1) // 20 * 20:]
    shown = pages.get(mode, orders * (2 if mode == "joined" else 1))
    if mode == "pending":  # each order is finished by the next read
        with lock:
            shown, orders[:] = orders[:], []
    if mode == "one-batch" and len(orders) > 30:  # a late worker catches up, and then keeps up
        shown = []
    numbers = [int(order) if order.isdigit() else order for order in shown]
    rows = enumerate(numbers, int(mode[-1]) if mode.startswith("rows-from-") else 1)
    return 200, {"orders": [{"id": order, "row": row} for row, order in rows]}


serve(route)
