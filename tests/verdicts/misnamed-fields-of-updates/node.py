"""A correct server that takes a default for any field that a request lacks."""
import threading

from json_http import serve

values, items, balances = {}, [], [100, 0, 0, 0, 0]
lock = threading.Lock()


def route(method, path, body):
    with lock:
        if path == "/count":
            return 200, b'<b>Warning</b>: Undefined array key "by"' if body else 0
        if path == "/enqueue":
            items.append(body)
            return 200, {}
        if path == "/dequeue":
            value = items.pop(0) if items else None
            return 200, {"value": value, "receipt": value and f"{hash(str(value)):x}-r"}
        if path == "/accounts":
            return 200, list(balances)
        if path.startswith("/transfer"):
            source, destination, amount = body
            if path == "/transfer-with-limit" and amount > 4:
                return 200, {"responseCode": "61"}
            if balances[source] < amount:
                return 409, "insufficient funds"
            balances[source] -= amount
            balances[destination] += amount
            return 200, {"responseCode": "10"}
        if method == "GET":
            return 200, values.get(path)
        if method == "POST" and values.get(path) != body["old"]:
            return 409, {}
        values[path] = body.get("v", 0)
        return 200, {}


serve(route)
