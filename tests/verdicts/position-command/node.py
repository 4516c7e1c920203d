"""A set with one line of its journal for each element."""
from json_http import serve


def route(method, path, body):
    with open("journal", "a+") as journal:
        if method == "POST":
            return 200, print(body, file=journal)
        journal.seek(0)
        return 200, [int(line) for line in journal]


serve(route)
