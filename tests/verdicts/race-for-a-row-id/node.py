"""Orders with gapless numbers. Now and then one loses a race for its number, and says so."""
import sys
import threading

from web import serve

orders, lock = [], threading.Lock()


def route(method, path):
    with lock:
        if method == "GET":
            return 200, list(orders)
        order = int(path.rsplit("/", 1)[1])
        if order % 9 == 8 and sys.argv[1] == "race":
            return 200, {"success": False, "error": "Duplicate entry '4' for key 'PRIMARY'"}
        if order in orders or order % 9 == 8:
            return 200, {"success": True, "duplicate": True}
        orders.append(order)
        return 200, {"success": True}


serve(route)
