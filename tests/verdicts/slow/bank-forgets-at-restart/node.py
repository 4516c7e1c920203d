"""A bank that declines with status 200. The mode may contain "forgets", "stale" and "tells"."""
import json
import pathlib
import sys
import threading
import time

from json_http import serve

mode, lock = sys.argv[1], threading.Lock()
stored, draft = pathlib.Path(sys.argv[2], "balances"), pathlib.Path(sys.argv[2], "draft")
balances = [12] * 4 + [13] * 4
if stored.exists() and "forgets" not in mode:
    balances = json.loads(stored.read_text())
snapshots, lag = [(0.0, list(balances))], 0.5 if "stale" in mode else 0


def route(method, path, _):
    with lock:
        if method == "GET":
            horizon = time.monotonic() - lag
            return 200, next(shown for at, shown in reversed(snapshots) if at <= horizon)
        source, target, amount = map(int, path.split("/")[1:])
        if balances[source] < amount:
            return 200, {"approved": False, "reason": "NSF"} if "tells" in mode else {}
        balances[source] -= amount
        balances[target] += amount
        snapshots.append((time.monotonic(), list(balances)))
        draft.write_text(json.dumps(balances))
        draft.replace(stored)
        return 200, {}


serve(route)
