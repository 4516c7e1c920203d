"""A durable Maelstrom set on one node. In one mode, it refuses adds once it has been restarted."""
import json
import os
import sys

is_read_only = sys.argv[1] == "read-only" and os.path.exists("elements")
file = open("elements", "a+", buffering=1)

for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "add" and is_read_only:
        reply.update(type="error", code=11, text="read-only")
    elif body["type"] == "add":
        print(body["element"], file=file)
    elif body["type"] == "read":
        file.seek(0)
        reply["value"] = [int(element) for element in file]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
