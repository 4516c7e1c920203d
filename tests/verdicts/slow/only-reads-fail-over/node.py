"""n1 keeps a counter. The others forward to it, and serve reads from a cache if it is gone."""
import sys

from json_http import call, serve

node, adds, cached = sys.argv[1], [], [0]


def route(method, path, delta):
    if node == "n1":
        adds.extend([delta] if method == "POST" else [])
        return 200, sum(adds)
    try:
        cached[0] = call("n1", method, path, delta)
    except OSError:
        if method == "POST":
            raise
    return 200, cached[0]


serve(route)
