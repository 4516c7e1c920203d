"""A queue and a bank that report their own timeouts as error 0, as a client program does."""
import json
import socketserver
import sys
import threading
import time

mode, lock, items, balances = sys.argv[1], threading.Lock(), [], [12] * 4 + [13] * 4
reads = transfers = enqueues = 0


def error(code, text):
    time.sleep(0.05)
    return {"type": "error", "code": code, "text": text}


def transfer(body):
    global transfers
    if balances[body["from"]] < body["amount"]:
        return {"type": "error", "code": 22, "text": "insufficient funds"}
    transfers += 1
    if transfers != 3 or "loses" not in mode:
        balances[body["from"]] -= body["amount"]
        balances[body["to"]] += body["amount"]
    return {}


def execute(body):
    global reads, enqueues
    if body["type"] == "enqueue":
        enqueues += 1
        if enqueues > 5 and mode == "runs-empty":  # so that no item is left for the final dequeues
            return {"type": "error", "code": 11, "text": "no more items today"}
        items.append(body["value"])
    elif body["type"] == "dequeue":
        if not items and mode == "never-dequeues":
            return {"value": None}
        if not items or mode == "never-dequeues":
            return error(0, "no item in time")
        return {"value": items.pop(0)}
    elif body["type"] == "transfer":
        return transfer(body)
    elif body["type"] == "read":
        reads += 1
        if reads <= 3:
            return error(13 if mode == "fails-at-first" else 0, "not yet")
        return {"balances": dict(enumerate(balances))}
    return {}


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            message = json.loads(line)
            body = message["body"]
            if mode == "never-forms":
                print("ERROR expected 5 servers, but found 3", flush=True)
                continue
            with lock:
                reply = {"type": body["type"] + "_ok", **execute(body)}
            reply["in_reply_to"] = body["msg_id"]
            reply = {"src": message["dest"], "dest": message["src"], "body": reply}
            self.wfile.write(json.dumps(reply).encode() + b"\n")


socketserver.ThreadingTCPServer.request_queue_size = 100
socketserver.ThreadingTCPServer(("", 8080), Handler).serve_forever()
