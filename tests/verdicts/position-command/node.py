"""A set with one line of its journal for each element."""
import itertools

from json_http import serve

positions = itertools.count(1)


def route(method, path, body):
    with open("journal", "a+") as journal:
        if method == "POST":
            print("applied", min(next(positions), 25), flush=True)
            return 200, print(body, file=journal)
        journal.seek(0)
        return 200, [int(line) for line in journal]


serve(route)
