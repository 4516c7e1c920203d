"""A bank that declines with status 200. The mode may contain "forgets", "stale" and "tells"."""
import collections
import json
import pathlib
import sys
import threading

from json_http import serve

mode, lock = sys.argv[1], threading.Lock()
stored, draft = pathlib.Path(sys.argv[2], "balances"), pathlib.Path(sys.argv[2], "draft")
balances = [12] * 4 + [13] * 4
if stored.exists() and "forgets" not in mode:
    balances = json.loads(stored.read_text())
snapshots = collections.deque(maxlen=10 if "stale" in mode else 1)


def route(method, path, _):
    with lock:
        if method == "GET":
            snapshots.append(list(balances))
            return 200, snapshots[0]
        source, target, amount = map(int, path.split("/")[1:])
        if balances[source] < amount:
            return 200, {"approved": False, "reason": "NSF"} if "tells" in mode else {}
        balances[source] -= amount
        balances[target] += amount
        draft.write_text(json.dumps(balances))
        draft.replace(stored)
        return 200, {}


serve(route)
