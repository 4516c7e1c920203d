"""Prices behind a cache. With the argument `forgets`, a restart turns its invalidation off."""
import os
import sys
import threading

from web import serve

invalidates = sys.argv[1] != "forgets" or not os.path.exists("prices")
journal = open("prices", "a+", buffering=1)
journal.seek(0)
prices = {line.split()[0]: int(line.split()[1]) for line in journal.readlines()}
cache, lock = {}, threading.Lock()


def route(method, path):
    _, key, *value = path.split("/")
    with lock:
        if method == "GET":
            return 200, cache.setdefault(key, prices.get(key))
        prices[key] = int(value[0])
        print(key, value[0], file=journal)
        if invalidates:
            cache.pop(key, None)
        return 200, {}


serve(route)
