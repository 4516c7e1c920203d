"""Registers and a set on n1, to which the other nodes forward requests. Modes add bugs."""
import itertools
import json
import os
import signal
import socket
import socketserver
import sys
import threading
import time

node, port, mode = sys.argv[1], int(sys.argv[2]), sys.argv[3]
values, removals, lock = {None: []}, [], threading.Lock()
turns = itertools.count()
is_restarted, started = os.path.exists("started"), time.monotonic()
open("started", "w").close()

print("10:00:00 ERROR cannot raise the limit on open files", flush=True)
if node == "n1":
    print("term 4: elected leader with 2 of 3 votes", flush=True)
if is_restarted and mode == "logs-an-error":
    print(f"10:00:01|store|ERR|entry {os.getpid()} is beyond the synced index", flush=True)
if is_restarted and mode in ("journal", "checkpoint"):
    sys.exit(f"fatal: {os.getcwd()}/{mode} is empty")
if mode == "ignores-sigterm":
    signal.signal(signal.SIGTERM, signal.SIG_IGN)


def obey_control_socket():
    control = socket.socket(socket.AF_UNIX)
    control.bind("/run/control")  # fails if an earlier process has left it behind
    control.listen()
    while True:
        with control.accept()[0] as caller:
            if is_restarted or mode != "leaves-after-a-restart":
                caller.sendall(b"ok")


def refusal(text, **more):
    return {"type": "error", "code": 11, "text": text, **more}


def follow(body):
    if mode == "deaf" and node == "n3":
        threading.Event().wait()
    is_loading = mode == "loads" and time.monotonic() < started + 2
    if mode == "takes-turns" and next(turns) >= 3:  # it has served only while it seemed to lead
        return refusal("not the leader")
    if mode == "standby" or (is_restarted and (is_loading or mode in ("refuses", "forgets"))):
        return refusal("not part of the cluster")
    if is_restarted and mode == "finds-nothing" and body["type"] == "read":
        return {"type": "error", "code": 20}
    if is_restarted and mode == "refuses-" + body["type"]:
        return refusal("the index is closed")
    if mode == "forgets" or (is_restarted and mode == "redirects") or "member" in body["type"]:
        return refusal("not the leader", leader="n1")
    with socket.create_connection(("n1", port), 1) as leader:
        leader.sendall(json.dumps({"src": node, "body": body}).encode() + b"\n")
        return json.loads(leader.makefile().readline())["body"]


def lead(body):
    kind = body["type"]
    if kind == "write":
        values[body["key"]] = body["value"]
    elif kind == "add":
        values[None].append(body["element"])
    elif kind == "remove_member":
        removals.append(body["node"])
    elif kind == "add_member":
        if mode == "never-adds" or (mode == "adds-once" and len(removals) > 1):
            return refusal("a change is in progress")
        if mode == "not-idempotent" and len(removals) > 1:
            return refusal("the node already exists")
    return {"type": kind + "_ok", "value": values.get(body.get("key"))}


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            message = json.loads(line)
            with lock:
                body = (lead if node == "n1" else follow)(message["body"])
            body["in_reply_to"] = message["body"]["msg_id"]
            reply = {"src": node, "dest": message["src"], "body": body}
            self.wfile.write(json.dumps(reply).encode() + b"\n")


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 64


threading.Thread(target=obey_control_socket, daemon=True).start()
Server(("", port), Handler).serve_forever()
