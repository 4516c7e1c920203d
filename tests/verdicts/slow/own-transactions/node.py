"""Serializable transactions, carts and word counts over JSON lines, in memory."""
import collections
import json
import socketserver
import sys
import threading

mode, lock, store, carts = sys.argv[1], threading.Lock(), {}, collections.defaultdict(set)
requests = 0


def show(value):
    if mode != "strings" or value is None:
        return value
    return [str(item) for item in value] if isinstance(value, list) else str(value)


def transact(steps):
    if mode == "writes-stop" and requests > 100 and any(step[0] != "r" for step in steps):
        return {"type": "error", "code": 30, "text": "conflict"}
    initial = [9001] if mode == "old-data" else None
    for step in steps:
        kind, key, value = step
        if kind == "r":
            step[2] = show(store.get(key, initial))
        else:
            store[key] = value if kind == "w" else [*(store.get(key, initial) or []), value]
    return {"txn": steps}


def answer(body):
    if body["type"] == "txn":
        return transact(body["txn"])
    if body["type"] == "count":
        counts = collections.Counter(body["text"].split())
        return {"counts": {word: show(count) for word, count in counts.items()}}
    if body["type"] == "add":
        carts[body["key"]].add(body["element"])
    elif body["type"] == "delete":
        carts[body["key"]].discard(body["element"])
    return {"value": list(carts[body["key"]])}


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        global requests
        for line in self.rfile:
            message = json.loads(line)
            body = message["body"]
            with lock:
                requests += 1
                reply = {"type": body["type"] + "_ok", **answer(body)}
            reply["in_reply_to"] = body["msg_id"]
            reply = {"src": message["dest"], "dest": message["src"], "body": reply}
            self.wfile.write(json.dumps(reply).encode() + b"\n")


socketserver.ThreadingTCPServer.request_queue_size = 100
socketserver.ThreadingTCPServer(("", 8080), Handler).serve_forever()
