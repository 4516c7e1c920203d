"""A correct bank with a remark on low balances. As in JavaScript, a missing amount gives null."""
import threading

from json_http import serve

balances, rows, lock = [12] * 4 + [13] * 4, [], threading.Lock()


def work(source, target, amount):
    with lock:
        if balances[source] >= amount:
            balances[source] -= amount
            balances[target] += amount


def route(method, path, body):
    with lock:
        if method == "GET":
            return 200, list(rows if path == "/rows" else balances)
        if path == "/rows":
            rows.append(0)
            return 400, "no such column"
        source, target = body["from"], body["to"]
        if "amount" not in body:
            balances[source] = balances[target] = None
            return 200, {}
        if path == "/unverified":
            return 409, "account not verified"
        if balances[source] < body["amount"]:
            return 422, "insufficient funds"
        if path == "/queue":
            threading.Timer(0.1, work, [source, target, body["amount"]]).start()
            return 200, {"queued": True}
        balances[source] -= body["amount"]
        balances[target] += body["amount"]
        is_low = balances[source] < 3
        return 200, {"message": "Not enough money left for another one"} if is_low else {}


serve(route)
