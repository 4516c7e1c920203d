"""A counter whose responses to adds are errors for a while after a restart."""
import itertools
import os
import sys
import threading

from web import serve

mode, lock, adds = sys.argv[1], threading.Lock(), itertools.count()
is_restarted = os.path.exists("journal")
journal = open("journal", "a+", buffering=1)
journal.seek(0)
amounts = [int(line) for line in journal]


def route(method, path):
    with lock:
        if method == "GET":
            return 200, sum(amounts)
        number = next(adds)
        if mode == "loses" and not is_restarted and number in (3, 6):
            return 200, {}
        amounts.append(1 if mode == "adds-one" else int(path[1:]))
        print(amounts[-1], file=journal)
        return (500 if is_restarted and number < 15 and mode != "adds-one" else 200), {}


serve(route)
