"""Keeps a set in a file, and knows no other path."""
from json_http import serve

journal = open("journal", "a", buffering=1)


def route(method, path, element):
    if path != "/set":
        return 404, "no such route"
    if method == "POST":
        journal.write(f"{element}\n")
        return 200, {}
    with open("journal") as lines:
        return 200, [int(line) for line in lines]


serve(route)
