"""A bank in memory, with eight accounts and a total of 100. The mode adds a bug or an oddity."""
import itertools
import sys
import threading
import time

from json_http import serve

mode, lock, transfers = sys.argv[1], threading.Lock(), itertools.count(1)
balances = [12] * 4 + [13] * 4
snapshots, started = [(0.0, list(balances))], time.monotonic()


def route(method, path, _):
    with lock:
        if method == "GET":
            horizon = time.monotonic() - (3 if mode == "stale" else 0)
            if "cached" in mode:
                horizon = max(0.0, horizon - (horizon - started) % 1)
            return 200, next(shown for at, shown in reversed(snapshots) if at <= horizon)
        source, target, amount = map(int, path.split("/")[1:])
        source, target = (0 if mode == "no-from" else source), (0 if mode == "no-to" else target)
        if mode.endswith("frozen") and 3 in (source, target):
            return 403, "the account is frozen"
        if balances[source] < amount and mode.startswith("fails"):
            return 500, None
        if balances[source] < amount:
            return (200 if mode.startswith("silent") else 422 if mode == "loses" else 402), None
        number = next(transfers)
        if number == 3 and mode == "loses":
            return 200, None
        if mode == "fails-and-loses-late" and number > 100 and number % 10 == 0:
            return 200, None
        if mode == "silent-cached-and-lossy" and number % 10 == 0:
            return 200, None
        if mode == "silent-and-lossy" and (target, amount) == (7, 1) and source < 3:
            return 200, None
        balances[source] -= amount
        balances[target] += amount
        snapshots.append((time.monotonic(), list(balances)))
        return 200, None


serve(route)
