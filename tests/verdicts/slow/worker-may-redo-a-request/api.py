"""An API whose requests take effect at once, and only once."""
from json_http import serve

orders = set()


def route(method, _, order):
    if method == "POST":
        orders.add(order)
    return 200, sorted(orders.copy())


serve(route)
