"""Registers and locks that take their arguments in the path or the query."""
import itertools
import sys
import threading
from urllib.parse import parse_qsl, urlsplit

from json_http import serve

items, mutex, tokens = {}, threading.Lock(), itertools.count(1)


def route(method, target, _body):
    url = urlsplit(target)
    fields = dict(parse_qsl(url.query) or zip(("key", "value"), url.path.split("/")[2:]))
    key = fields.get("key")
    if method == "POST":
        with mutex:
            if url.path == "/lock":
                items.setdefault(key, (fields["owner"], next(tokens)))
            if key not in items or items[key][0] != fields["owner"]:
                return 409, {}
            if url.path == "/unlock" and next(tokens) % 5 == 0:
                return 503, {}  # the holder may then free this lock under another key
            return 200, (items[key] if url.path == "/lock" else items.pop(key))[1]
    if method == "GET":
        return 200, items.get(key)
    if not (sys.argv[1] == "lossy" and int(fields["value"]) % 3 == 0):
        items[key] = int(fields["value"])
    return 200, {}


serve(route)
