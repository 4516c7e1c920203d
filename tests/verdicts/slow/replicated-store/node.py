"""n1 keeps the registers, and the other nodes forward to it."""
import json
import os
import sys
import threading
import time
from urllib.request import Request, urlopen

from web import serve

STATUSES = {"conflict": 409, "forbidden": 403, "unauthorized": 401, "missing": 404}
node, mode = sys.argv[1:]
lock, first_request, errors = threading.Lock(), threading.Lock(), []
is_restarted = os.path.exists("journal")
journal = open("journal", "a+", buffering=1)
journal.seek(0)
items = dict(line.split() for line in journal)
print(f"{node if mode == 'all-lead' else 'n1'} is the leader at term 1", flush=True)
if mode == "candidates":
    print("entering candidate state at term 2", flush=True)
if mode == "masters":
    print("state change: candidate -> master, term 2", flush=True)
if mode == "steps-down":
    print("became leader at term 6" if node == "n1" else "no longer leader at term 6", flush=True)
if mode == "hears-of-winner":
    print("peer 8e9e " * (node != "n1") + "became leader at term 7", flush=True)
if mode == "names-itself":
    print(f"member 8e9{node[1]} became leader at term 7", flush=True)
if mode == "ranges":
    for index in range(1, 41, 1 if node == "n1" else 40):
        print("applied index", index if node == "n1" else "1 to 40", flush=True)
if mode in ("copied", "not-copied"):
    for index in range(1, 94 if node == "n1" else 13):
        print("applied index", index, flush=True)
    failure = "failed: snapshot at index 93\nheartbeat, commit=93"
    print("copied up to 93" if mode == "copied" else failure, flush=True)
if mode == "constant":
    print("epoch 4 has a primary, applied index 2", flush=True)
if mode == "sparse":
    for index in range(0, 74, 1 if node == "n1" else 10):
        print("applied index", index, flush=True)
if mode in ("followers-trail", "one-trails"):
    trails = node == "n3" or (node == "n2" and mode == "followers-trail")
    for index in range(1, 9 if trails else 10):
        print("applied index", index, flush=True)
        time.sleep(0.15)
if mode == "snapshot":
    by_snapshot = "applied index 4\ninstalled snapshot: index=9"
    print(by_snapshot if node == "n3" else "applied index 9", flush=True)


def log_positions():
    """n3 logs one batch less than the others. Only if it is stuck is its log unbuffered."""
    for batch in [range(1, 2)] * (mode == "stuck") + [range(2, 22), range(22, 42)]:
        time.sleep(0.4)
        if node != "n3" or batch[0] < 22:
            print("\n".join(f"applied index {index}" for index in batch), flush=True)


def forward(method, path):
    if mode == "breaker-stays-open" and errors:
        return 503, "the circuit is open"
    try:
        with urlopen(Request("http://n1:8080" + path, method=method), timeout=1) as response:
            return 200, json.load(response)
    except OSError as error:
        errors.append(error)
        raise


def route(method, path):
    if mode in ("buffered", "stuck") and first_request.acquire(blocking=False):
        threading.Thread(target=log_positions).start()
    if node != "n1":
        return forward(method, path)
    _, key, *value = path.split("/")
    if method == "PUT":
        if mode.endswith("-after-restart") and is_restarted:
            return STATUSES.get(mode.split("-")[0], 500), "closed"
        with lock:
            print(key, value[0], file=journal)
            items[key] = value[0]
    return 200, None if items.get(key) == "none" else items.get(key)


serve(route)
