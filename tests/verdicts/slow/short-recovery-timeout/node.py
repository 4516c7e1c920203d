"""A set in a file. Every start but the first takes a while."""
import pathlib
import sys
import time

from web import serve

file = pathlib.Path("elements")
if file.exists():
    time.sleep(float(sys.argv[1]))
file.touch()


def route(method, path):
    if method == "GET":
        return 200, [int(line) for line in file.read_text().split()]
    with file.open("a") as elements:
        elements.write(path.rsplit("/", 1)[1] + "\n")
    return 200, {}


serve(route)
