"""A counter behind an API that retries. Only in the mode `correct` does a retry keep its ID."""
import sys
import uuid

from json_http import call, serve

adds = {}


def store(method, _, body):
    if method == "POST":
        adds[body[0]] = body[1]
    return 200, sum(list(adds.values()))


def api(method, path, body):
    name = str(uuid.uuid4())
    try:
        return 200, call(sys.argv[1], method, path, [name, body])
    except OSError:
        name += "" if sys.argv[2] == "correct" else " again"
        return 200, call(sys.argv[1], method, path, [name, body])


serve(api if sys.argv[1:] else store)
