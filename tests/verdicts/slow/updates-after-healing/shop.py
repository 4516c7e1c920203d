"""`shop.py store MODE`, or `shop.py api MODE NODE`. Most modes say what an outage does."""
import json
import sys
import time
from urllib.request import urlopen

from web import serve

failed_at = None


def store(method, path):
    with open("orders", "a+") as file:
        if method == "POST":
            file.seek(0)
            if sys.argv[2] == "has-a-limit" and len(file.readlines()) >= 40:
                return 500, "no more seats"
            print(path[1:], file=file)
        file.seek(0)
        return 200, sorted({int(line) for line in file})


def is_refusing(method):
    mode, node = sys.argv[2:]
    if mode == "backs-off":
        return time.monotonic() < failed_at + 11
    if mode == "loses-its-index":
        return method == "GET"
    return method == "POST" and mode in ("gives-up", f"{node}-gives-up")


def api(method, path):
    global failed_at
    if failed_at is not None and is_refusing(method):
        return 503, "no connection"
    if failed_at is not None and method == "POST" and sys.argv[2] == "fills-up":
        return 507, "quota exceeded"
    if sys.argv[2] == "standby" and sys.argv[3] == "api-2":
        return 503, "standby"
    try:
        with urlopen("http://store:8080" + path, b"" if method == "POST" else None, 1) as response:
            return 200, json.load(response)
    except Exception as error:
        failed_at = failed_at or time.monotonic()
        return 503, str(error)


serve(store if sys.argv[1] == "store" else api)
