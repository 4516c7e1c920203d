"""Orders that survive kills. After a restart, new ones get the status that is its argument."""
import itertools
import os
import sys

from json_http import serve

is_restarted = os.path.exists("journal")
status = int(sys.argv[1]) if is_restarted else 200
reads, bad_reads = itertools.count(1), int(sys.argv[2])
journal = open("journal", "a+", buffering=1)
journal.seek(0)
orders = {int(order) for order in journal}


def route(method, _, order):
    if method == "GET":
        if status == 200 and is_restarted and (read := next(reads)) % 2 and read < bad_reads:
            return 503, "the connection is closed"
        return 200, sorted(orders.copy())
    if status == 500 and order % 8 == 0:  # one connection of its pool still works
        orders.add(order)
        return 200, True
    if status != 200:
        return status, "no"
    if len(orders) >= int(sys.argv[3]):
        return 409, "no"
    print(order, file=journal)
    orders.add(order)
    return 200, True


serve(route)
