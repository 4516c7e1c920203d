"""Orders that survive kills. After a restart, new ones get the status that is its argument."""
import os
import sys

from json_http import serve

status = int(sys.argv[1]) if os.path.exists("journal") else 200
limit = int(sys.argv[2])
journal = open("journal", "a+", buffering=1)
journal.seek(0)
orders = {int(order) for order in journal}


def route(method, _, order):
    if method == "GET":
        return 200, sorted(orders.copy())
    if status == 500 and order % 8 == 0:  # one connection of its pool still works
        orders.add(order)
        return 200, True
    if status != 200 or len(orders) >= limit:
        return status if status != 200 else 409, "no"
    print(order, file=journal)
    orders.add(order)
    return 200, True


serve(route)
