"""A durable queue and bank, an API that may acknowledge what never reached them, and a worker."""
import itertools
import json
import os
import sys
import threading
import time

from json_http import call, serve

role, option = sys.argv[1:]
reads, outages, pops = [], [], itertools.count()
lock, file = threading.Lock(), "/dev/shm/store.db" if option == "shm" else "store.db"


def store(_, path, body):
    with lock:
        items, balances = json.load(open(file)) if os.path.exists(file) else ([], [1000] * 4)
        result = body
        if path == "/push":
            items = (items[-100:] if option == "capped" else items) + [body]
        elif path == "/pop":
            result = items.pop(0) if items else None
        elif path == "/transfer":
            balances[body["from"]] -= body["amount"]
            balances[body["to"]] += body["amount"]
        else:
            return 200, balances
        with open(file + ".new", "w") as new:
            json.dump([items, balances], new)
        os.replace(file + ".new", file)
        return 200, result


def api(method, path, body):
    if option == "lags" and path == "/balances":
        reads.append((time.monotonic(), call("store", method, path)))
        return 200, max([read for read in reads if read[0] < time.monotonic() - 4] or reads[:1])[1]
    drops_replies = option == "always-drops" or (option == "drops-replies" and outages)
    try:
        result = call("store", method, path, body)
        if drops_replies and path == "/pop" and result is not None and next(pops) in range(3, 13):
            return 500, "the response was lost"
        return 200, result
    except OSError:
        outages.append(path)
        if option == "swallows" and path in ("/push", "/transfer"):
            return 200, {"saved": True}
        raise


def work():
    has_connected = False
    while True:
        try:
            has_connected = bool(call("store", "GET", "/balances"))
        except OSError:
            if has_connected:
                raise
        time.sleep(0.1)


if role == "worker":
    work()
serve(store if role == "store" else api)
