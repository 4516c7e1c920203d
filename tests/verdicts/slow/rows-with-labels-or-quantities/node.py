"""A shop with one row for each order. The mode chooses what a row shows."""
import collections
import sys
import threading

from json_http import serve

mode, lock, requests = sys.argv[1], threading.Lock(), collections.Counter()


def row(number, attempts):
    return {
        "adds-up": {"n": number, "quantity": attempts},
        "charges-again": {"n": number, "amount": f"{9.99 * attempts:.2f}"},
        "varies": {"n": number, "quantity": number % 3 + 1},
        "varies-and-adds-up": {"n": number, "quantity": (number % 3 + 1) * attempts},
        "counts-attempts": {"n": number, "quantity": 1, "attempt_count": attempts},
        "commas": {"n": f"Order #{number:,}"},
    }[mode]


def route(method, path, _body):
    with lock:
        if method == "GET":
            return 200, [row(*request) for request in requests.items()]
        requests[int(path.split("/")[-1])] += 1
        return 200, None


serve(route)
