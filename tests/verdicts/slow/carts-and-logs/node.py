"""Carts, logs and registers over JSON lines. The mode adds an oddity or a bug."""
import collections
import json
import socketserver
import sys
import threading

mode, lock = sys.argv[1], threading.Lock()
lists = collections.defaultdict(lambda: [9001, 9002] if mode == "old-data" else [])
commits, values, counts = {}, {}, collections.Counter()


def respond(kind, body):
    key = 0 if mode == "one-cart" else body.get("key")
    counts[kind] += 1
    if kind in ("add", "send"):
        item = body.get("element", body.get("msg"))
        lists[key].append({"strings": str(item), "objects": {"sku": item}}.get(mode, item))
        return {"offset": len(lists[key]) - 1}
    if kind == "read":
        page = lists[key][:20 if mode == "pages" else None]
        return {"value": values.get(key) if mode.startswith("cas") else page}
    if kind == "poll":
        return {"msgs": {log: list(enumerate(lists[log]))[first:]
                         for log, first in body["offsets"].items()}}
    if kind == "list_committed_offsets":
        return {"offsets": {} if mode == "forgets" and counts[kind] > 40 else dict(commits)}
    if kind == "cas" and values[key] != body["from"]:
        if mode != "cas-at-most" or values[key] > body["from"]:
            return {"type": "error", "code": 22}
    if kind in ("write", "cas"):
        values[key] = body.get("to", body.get("value"))
    elif kind == "commit_offsets" and mode != "ignores":
        commits.update(body["offsets"])
    elif kind == "delete" and mode != "ignores":
        lists[key] = []
    return {}


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            message = json.loads(line)
            body = message["body"]
            with lock:
                fields = respond(body["type"], body)
            body = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **fields}
            reply = {"src": "n1", "dest": message["src"], "body": body}
            self.wfile.write(json.dumps(reply).encode() + b"\n")


socketserver.ThreadingTCPServer(("", 8080), Handler).serve_forever()
