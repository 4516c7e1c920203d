"""Registers, a bank and locks. In the mode `stuck`, key 1 and all transfers stop working."""
import itertools
import sys
import threading

from json_http import serve

lock, requests, values, owners = threading.Lock(), itertools.count(1), {}, {}
balances = [13] * 4 + [12] * 4
releases = itertools.count(1)
mode = sys.argv[1]
last_broken = {"stuck": 10**9, "recovers": 200}.get(mode, 0)


def route(method, path, body):
    _, kind, *words = path.split("/")
    if mode == "hangs" and method == "PUT" and words[0] == "1" and "1" in values:
        threading.Event().wait()
    with lock:
        is_broken = 60 < (number := next(requests)) < last_broken
        if kind == "keys":
            if method == "PUT" and is_broken and words[0] == "1":
                return 500, "the row is locked"
            if method == "PUT" and mode in ("closed", "full") and number > 60:
                return 400, f"the database is {mode}"
            if method == "PUT":
                values[words[0]] = body
            return 200, values.get(words[0])
        if kind == "rows":
            return 200, [{"now": now, "was": 13 - i // 4} for i, now in enumerate(balances)]
        if kind == "take":
            if words[0] in owners:
                return (200, int(mode)) if mode.startswith("-") else (409, None)
            owners[words[0]] = words[1]
            return 200, number
        if kind == "free":
            return (200, owners.pop(words[0])) if owners.get(words[0]) == words[1] else (403, None)
        if kind == "stray":  # what a misdirected release does: it seldom frees a lock, by accident
            return (200, owners.clear()) if next(releases) % 20 == 0 else (403, None)
        if kind == "transfer":
            source, target, amount = map(int, words)
            if mode in ("frozen", "locked") and source == 3 and number > 60:
                return 423 if mode == "locked" else 500, "the row is locked"
            if mode == "raises" and balances[source] < amount:
                return 500, "a constraint is violated"
            if is_broken or balances[source] < amount:
                return 409, "declined"
            balances[source] -= amount
            balances[target] += amount
        return 200, list(balances)


serve(route)
