"""An API whose rows have marks, or lack fields."""
import sys
import threading

from json_http import serve

mode, lock = sys.argv[1], threading.Lock()
items, payments, balances = {}, [], [2] * 5
accepted = set()
fixtures = [{"note": "a fixture"}, {"note": "another"}] if mode == "fixtures" else []


def bill(element):
    """Stores a row for each request. With "attempts", only those that fail have a mark."""
    is_known = any(row["n"] == element and row["paid"] for row in payments)
    fails = mode == "attempts" and element % 3 == 0 and all(row["n"] != element for row in payments)
    if not is_known or mode == "invoices":
        payments.append({"n": element, "paid": not is_known and not fails})
    return 502 if fails else 200, {}


def invoice(element):
    """Every new invoice is unpaid, and a retry makes a second one."""
    if not payments:
        payments.append({"n": 1_000_000, "paid": True})
    fails = element % 3 == 0 and all(row["n"] != element for row in payments)
    if fails or element not in accepted:
        payments.append({"n": element, "paid": False})
    if not fails:
        accepted.add(element)
    return 502 if fails else 200, {}


def pay(element):
    if mode == "one-paid-fixture":
        return invoice(element)
    if mode in ("attempts", "invoices"):
        return bill(element)
    statuses = [row["status"] for row in payments if row["n"] == element]
    fails = not statuses and element % 3 == 0
    if "paid" not in statuses or mode == "buggy":
        unpaid = "pending" if mode == "interrupted" else "failed"
        payments.append({"n": element, "status": unpaid if fails else "paid"})
    else:
        marks = [{"status": "Skipped"}, {"status": "duplicate"}, {"status": "", "duplicate": True}]
        payments.append({"n": element, **marks[len(payments) % 3]})
    return 502 if fails else 200, {}


def transfer(source, destination, amount):
    if source >= 5 or (destination >= 5 and mode != "any-destination"):
        return 404, "no such account"
    if balances[source] < amount:
        return 409, {}
    balances[source] -= amount
    if destination < 5:
        balances[destination] += amount + (mode == "buggy")
    return 200, {}


def route(_method, path, body):
    with lock:
        if path == "/payments":
            return (200, fixtures + payments) if body is None else pay(body)
        if path == "/accounts":
            omits = mode != "any-destination"
            rows = [{} if omits and not one else {"balance": one} for one in balances]
            return transfer(*body) if body else (200, rows)
        if body == "delete":
            if path in items and not (mode == "buggy" and items[path]["value"] % 2):
                items[path] = {**items[path], "active": False}
        elif body is not None:
            items[path] = {"value": body, "active": True}
        return 200, items.get(path, {"value": None})


serve(route)
