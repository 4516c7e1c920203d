"""A bank in memory, with eight accounts and a total of 100."""
import sys
import threading

from web import serve

mode, lock, balances = sys.argv[1], threading.Lock(), [12] * 4 + [13] * 4


def route(method, path):
    with lock:
        if method == "GET":
            form = {"strings": str, "rows": lambda amount: {"balance": amount}}.get(mode, int)
            return 200, [form(amount) for amount in balances]
        source, target, amount = map(int, path.split("/")[1:])
        if balances[source] < amount:
            return 409, "insufficient funds"
        balances[source] -= amount
        balances[target] += amount - (mode == "charges-a-fee")
        return 200, "done"


serve(route)
