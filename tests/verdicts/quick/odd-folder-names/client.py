"""Translates faultrig's requests for server.py."""
import json
import socket
import sys

server = socket.create_connection((sys.argv[1], int(sys.argv[2]))).makefile("rw")
for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    reply = {"type": "error", "code": 10, "in_reply_to": body["msg_id"]}
    if body["type"] in ("add", "read"):
        print(body.get("element", ""), file=server, flush=True)
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"],
                 "value": json.loads(server.readline())}
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": reply}), flush=True)
