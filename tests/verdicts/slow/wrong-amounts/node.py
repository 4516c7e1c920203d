"""A counter that appends strings as JavaScript does, and a bank whose default amount is 1."""
import threading

from json_http import serve

lock, amounts, balances = threading.Lock(), [], [60] * 8


def route(method, path, body):
    with lock:
        if path == "/add":
            amounts.append(body["n"])
        elif path == "/count":
            is_text = amounts and isinstance(amounts[0], str)
            return 200, "".join(amounts) if is_text else sum(amounts)
        elif path == "/dollars":
            return 200, [60 + (cents - 60) / 100 for cents in balances]
        elif method == "POST" and balances[body["from"]] >= (amount := body.get("amount", 1)):
            balances[body["from"]] -= amount
            balances[body["to"]] += amount
        return 200, dict(enumerate(balances)) if method == "GET" else None


serve(route)
