"""A bank that acknowledges all transfers, but ignores those without funds or past a limit."""
import itertools
import sys
import threading

from json_http import serve

limit, lock, transfers = int(sys.argv[1]), threading.Lock(), itertools.count()
balances = [13] * 4 + [12] * 4


def route(method, path, body):
    with lock:
        if method == "GET":
            return 200, dict(enumerate(balances))
        source, destination, amount = body
        if next(transfers) < limit and balances[source] >= amount:
            balances[source] -= amount
            balances[destination] += amount
        return 200, None


serve(route)
