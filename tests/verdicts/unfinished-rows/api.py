"""An API that lists each order with the given status, and keeps them through kills."""
import sys

from json_http import serve

journal = open("journal", "a", buffering=1)


def route(method, _, order):
    if method == "POST":
        journal.write(f"{order}\n")
        return 200, {}
    with open("journal") as lines:
        return 200, [{"n": int(line), "status": sys.argv[1]} for line in lines]


serve(route)
