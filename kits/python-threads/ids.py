"""Unique IDs: the first node keeps a counter, and the others call it."""

import threading

import faultrig_threads

node = faultrig_threads.Node()
lock = threading.Lock()


@node.on("next")
def next_id(_request):
    with lock:
        last = node.load("last", 0) + 1
        node.save("last", last)  # persist before responding
    return {"type": "generate_ok", "id": last}


@node.on("generate")
def generate(_request):
    silent = {"type": "error", "code": 13, "text": "the first node is silent"}
    return node.call(node.ids[0], {"type": "next"}) or silent


node.run()
