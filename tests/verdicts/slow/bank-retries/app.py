"""A bank with little money, whose API retries a transfer with or without an idempotency key."""
import itertools
import sys
import threading

from json_http import call, serve

mode, lock = sys.argv[1], threading.Lock()
balances, results, keys, failures = [20] * 5, {}, itertools.count(), itertools.count()


def store(method, _, body):
    with lock:
        if method == "GET":
            return 200, list(balances)
        if body["key"] not in results:
            results[body["key"]] = balances[body["from"]] >= body["amount"]
            if results[body["key"]]:
                balances[body["from"]] -= body["amount"]
                balances[body["to"]] += body["amount"]
        return 200, results[body["key"]]


def api(method, path, body):
    if method == "GET":
        return 200, call("store", method, path)
    key = next(keys)
    try:
        has_moved = call("store", method, path, {**body, "key": key})
    except OSError:
        if next(failures) % 2:  # leaves many outcomes unknown
            raise
        key = next(keys) if mode == "new-key" else key
        has_moved = call("store", method, path, {**body, "key": key})
    return (200, {}) if has_moved else (409, "insufficient funds")


serve(store if mode == "store" else api)
