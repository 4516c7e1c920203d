"""A list whose page after the last has no content, and a bank in JSON:API that lists by balance."""
import threading

from json_http import serve

lock, items, balances = threading.Lock(), [], [20] * 5


def route(_method, path, body):
    with lock:
        if path == "/accounts" and body:
            source, destination, amount = body
            if balances[source] < amount:
                return 409, {}
            balances[source] -= amount
            balances[destination] += amount
        if path == "/accounts":
            order = sorted(range(5), key=balances.__getitem__)
            rows = [{"id": str(n), "attributes": {"balance": balances[n]}} for n in order]
            return 200, {"data": rows}
        if body is not None:
            items.append(body)
            return 200, {}
        start = int(path.partition("=")[2] or 0)
        page = items[start:start + 30]
        if not page:
            return (204, None) if start else (200, {"items": []})
        return 200, {"items": page, "next": f"/items?offset={start + len(page)}"}


serve(route)
