"""A correct API that says everything with status 200. The modes add habits and bugs."""
import base64
import itertools
import sys
import threading
import time

from web import serve

modes, lock = sys.argv[1].split(","), threading.Lock()
values, holders, queue, rows, likes, claimed = {}, {}, [], [], [], set()
deleted, balances = set(), {account: 13 if account < 4 else 12 for account in range(8)}
requests, ids, times = itertools.count(1), itertools.count(5000), {}


def register(method, key, *numbers):
    old = values.get(key)
    if method == "GET":
        if old is not None and ("decimal" in modes or "euros" in modes):
            old = f"{old}.00" if "decimal" in modes else f"{old} EUR"
        if old is not None and "base64" in modes:
            old = base64.b64encode(b"%d" % old).decode()
        if old is None and "false" in modes:
            old = False
        return 200, {"value": old, "version": next(ids), "deleted": key in deleted}
    if not numbers:
        values[key] = None
        return 200, {"value": None}
    if len(numbers) == 2 and "tells-state" in modes and numbers[1] % 3 == 1:
        return 200, {"previous": numbers[0] + 1000, "value": None}  # declines need no race
    if len(numbers) == 2 and (old != numbers[0] or "conflicts" in modes):
        return 200 if "tells-state" in modes else 409, {"previous": old, "value": None}
    if "loses" not in modes or numbers[-1] % 3:
        values[key] = numbers[-1]
        deleted.discard(key)
    return 200, {"previous": old, "value": None}


def add(element):
    is_repeated = element in claimed
    claimed.add(element)
    if is_repeated and "slugs" in modes:
        rows.append(f"order-{element}-{next(ids)}")
    elif is_repeated and {"nulls", "negates", "hashes"} & set(modes):
        digest = "x" * (next(ids) % 50 + 1)
        rows.append(None if "nulls" in modes else -element if "negates" in modes else digest)
    elif is_repeated:
        if "confirms-repeats" in modes:
            return 200, {"note": "Already processed"}
        return 409, {"error": "already processed"}
    elif "claims-early" in modes and element == 10:
        return 500, {"error": "the insert timed out"}
    else:
        rows.append(f"order-{element}")
        times[rows[-1]] = time.monotonic()
    return 200, {}


def transfer(source, destination, amount):
    if "from-one" in modes:
        source, destination = source - 1, destination - 1
        if balances.get(source, 0) < amount:
            return 409, {}
        if destination not in balances:
            balances[source] -= amount
            return 200, {"state": "posted"}
    if balances[source] < amount:
        return 200, {"state": "insufficient_funds"}
    if "loses" not in modes or amount != 3:
        balances[source] = balances.pop(source) - amount  # this moves its row to the end
        balances[destination] += amount
    return 200, {"state": "posted"}


def act(method, action, numbers):
    if action == "bank":
        label, form = ("iban", "ACC-{:03}".format) if "ibans" in modes else ("id", int)
        label = "userId" if "users" in modes else label
        accounts = [{"rank": rank, label: form(account), "balance": money}
                    for rank, (account, money) in enumerate(balances.items())]
        if "richest-first" in modes:
            accounts = [{"balance": money} for money in sorted(balances.values(), reverse=True)]
        if "branches" in modes:
            accounts = [{"branchId": n * 3 % 8, "balance": balances[n]} for n in range(8)]
        if numbers and "no-accounts" in modes:
            return 404, {"error": "no such account"}
        return transfer(*numbers) if numbers else (200, accounts)
    if action == "invoices":
        return 200, {"number": next(ids), "created": int(time.time()), "shard": 1}
    if action == "likes":
        likes.extend([1 if "ignores-amount" in modes else number for number in numbers])
        total = {"value": 500 + sum(likes), "version": len(likes)}
        return 200, {"added": likes[-1]} if numbers else total
    if action.startswith("newest?"):
        key = max(values, default=0)
        return 200, {"key": key, "value": values.get(key)}
    if action == "delete":
        if "deletes-late" in modes:
            threading.Timer(15, deleted.add, numbers).start()
        else:
            deleted.add(numbers[0])
        return 200, {}
    if action == "batch":
        return 200, [queue.pop(0) for _ in queue[:3]]
    if action == "keys" and "drops" in modes and method != "GET" or action == "kyes":
        return 200, {}
    if action == "keys":
        return register(method, *numbers)
    if action == "acquire":
        key, owner = numbers
        if "shares-locks" in modes:
            holders.pop(key, None)
        return 200, holders.setdefault(key, {"owner": str(owner), "token": next(ids)})
    if action == "release":
        is_held = holders.get(numbers[0], {}).get("owner") == str(numbers[1])
        return (200, holders.pop(numbers[0])) if is_held else (409, {})
    if action == "enqueue":
        queue.append({"id": next(ids), "value": numbers[0]})
        return 200, {}
    if action == "dequeue":
        empty = {"value": "", "found": False} if "flags" in modes else {"value": 0, "id": 0}
        return 200, queue.pop(0) if queue else False if "false" in modes else empty
    if action == "ids":
        return 200, {"value": next(ids)}
    if action == "rows" and not numbers and "joins" in modes:
        return 200, {"value": rows * 2}
    if action == "rows" and not numbers and "window" in modes:
        return 200, {"value": [row for row in rows if time.monotonic() < times[row] + 4]}
    if action == "rows":
        return add(*numbers) if numbers else (200, {"value": rows, "prices": [25] * len(rows)})
    return 200, b"<!doctype html><html></html>"


def route(method, path):
    _, action, *numbers = path.split("/")
    with lock:
        count = next(requests)
        if "jams" in modes and count == 100:
            modes.append("conflicts")
        if "audits" in modes and count % 5 == 0:
            rows.append(None)
        if "pages" in modes and method != "GET":
            head = b"<!DOCTYPE html><style>" + b"p {} " * 100 + b"</style>"
            return 404, head + b"<title>No\n such</title><p>route</p>"
        if "no-database-on-n2" in modes and "n2" in modes:
            return 200, {"results": [{"error": "no database"}], "ok": False}
        if "throttles" in modes and count > 40:
            return 429, {"detail": "slow down"}
        is_hit = count > 20 and count % 7 == 0
        if is_hit and "outages" in modes:
            return 200, {"success": False, "error": "database unavailable", "value": 0}
        if is_hit and "overloaded" in modes and method != "GET":
            return 200, {"ok": False, "error": "sorry, too many clients already"}
        if is_hit and "php" in modes and method != "GET":
            return 200, b"<br />\n<b>Fatal error</b>:  Uncaught PDOException"
        if is_hit and "apologizes" in modes and method != "GET":
            if count % 2:
                act(method, action, [int(number) for number in numbers])
            return 200, b"<h1>Something went wrong</h1>"
        if is_hit and "bulk" in modes and method != "GET":
            return 200, {"accepted": [], "rejected": numbers}
        if is_hit and "forms" in modes and method != "GET":
            return 303, b"", ("Location", "/checkout?error=unavailable")
        if is_hit and "tears" in modes and method == "GET":
            return 200, b'{"value": 1'
        if is_hit and "codes" in modes and method != "GET":
            if count % 2:  # the error came after the commit
                act(method, action, [int(number) for number in numbers])
            return 200, {"errcode": 50001, "value": 0}
        return act(method, action, [int(number) for number in numbers])


serve(route)
