"""Nodes that forward JSON lines to n1. The mode says what a restarted node does."""
import collections
import json
import os
import socket
import socketserver
import sys
import threading

node, mode = sys.argv[1:3]
was_restarted = os.path.exists("started")
open("started", "w").close()
mutex = threading.Lock()
values, lists = {}, collections.defaultdict(list)
owners, tokens = {}, collections.Counter()
DECLINED = {"type": "error", "code": 22, "text": "declined"}


def transact(steps):
    for step in steps:
        if step[0] == "r":
            step[2] = list(lists[step[1]])
        else:
            lists[step[1]].append(step[2])
    return {"txn": steps}


def use_lock(body):
    """A lock with an owner is exclusive. A fenced lock has none, and is always granted."""
    key = body["key"]
    if body["type"] == "release":
        if "owner" in body and owners.get(key) != body["owner"]:
            return DECLINED
        owners.pop(key, None)
        return {}
    if "owner" in body and key in owners:
        return DECLINED
    owners[key] = body.get("owner")
    tokens[key] += 1
    return {"token": tokens[key]}


def execute(body):
    kind, key = body["type"], body.get("key")
    if kind == "txn":
        return transact(body["txn"])
    if kind in ("acquire", "release"):
        return use_lock(body)
    if kind == "write":
        if "token" in body and not 0 < tokens[key] == body["token"]:
            return DECLINED
        values[key] = body["value"]
    elif kind in ("add", "enqueue", "send"):
        lists[key].append(body[{"add": "element", "enqueue": "value", "send": "msg"}[kind]])
        return {"offset": len(lists[key]) - 1}
    elif kind == "dequeue":
        return {"value": lists[key].pop(0) if lists[key] else None}
    elif kind == "poll":
        starts = body["offsets"].items()
        return {"msgs": {log: list(enumerate(lists[log]))[start:] for log, start in starts}}
    elif kind == "read":
        return {"value": list(lists[key]) if key is None or key in lists else values.get(key)}
    elif kind == "delete":
        lists.pop(key, None)
    else:
        return {"type": "error", "code": 10, "text": "unsupported"}
    return {}


def is_update(body):
    if body["type"] == "txn":
        return any(step[0] != "r" for step in body["txn"])
    return body["type"] in ("add", "enqueue", "send", "write", "release", "delete")


def respond(line):
    message = json.loads(line)
    body = message["body"]
    if was_restarted and mode == "read-only" and is_update(body):
        code = 30 if body["type"] == "txn" else 11
        reply = {"type": "error", "code": code, "text": "the breaker is open"}
    elif node != "n1":
        with socket.create_connection(("n1", 8080)) as link:
            link.sendall(line)
            reply = json.loads(link.makefile().readline())["body"]
    else:
        with mutex:
            reply = {"type": body["type"] + "_ok", **execute(body)}
    return {"src": node, "dest": message["src"], "body": {**reply, "in_reply_to": body["msg_id"]}}


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            self.wfile.write(json.dumps(respond(line)).encode() + b"\n")


socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer.request_queue_size = 100
socketserver.ThreadingTCPServer(("", 8080), Handler).serve_forever()
