"""A queue whose dequeue waits for an item. In mode `jams`, it stops after ten items."""
import queue
import sys
import threading

from json_http import serve

items, taken = queue.Queue(), []


def route(_, path, item):
    if path == "/push":
        items.put(item)
        return 200, True
    if sys.argv[1] == "jams" and len(taken) >= 10:
        threading.Event().wait()
    if len(taken) == 1:  # as if another client had been quicker
        taken.append(None)
        return 200, None
    taken.append(item := items.get())
    return 200, item


serve(route)
