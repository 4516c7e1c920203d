"""A queue, a counter and registers of floats, all with old data. n2 keeps the counter."""
import itertools
import json
import struct
import sys
import threading
from urllib.request import Request, urlopen

from web import serve

lock, queue, items = threading.Lock(), [3, 2, 1, 900001, 900002], {"0": 7, "1": 8}
count, has_synced, ids = 1000, False, itertools.count(1)


def counter(method, path, delta):
    global count, has_synced
    if sys.argv[1] == "n2":
        count += delta
        return count
    has_synced = has_synced or method == "POST"
    if not has_synced:
        return 0
    with urlopen(Request("http://n2:8080" + path, method=method)) as response:
        return json.load(response)


def route(method, path):
    key, *argument = path.split("/")[1:]
    number = int(argument[0]) if argument else 0
    with lock:
        if key == "count":
            return 200, counter(method, path, number)
        if key == "id":
            return 200, b"1.%d" % next(ids)
        if key == "wrapped":
            return 200, {"item": queue.pop(0)} if queue else None
        if key == "gone":
            return 404, "no such route"
        if key == "queue":
            return 200, queue.append(number) if argument else queue.pop(0) if queue else None
        if argument:
            items[key] = int(struct.unpack("f", struct.pack("f", number))[0])
        return 200, items.get(key)


serve(route)
