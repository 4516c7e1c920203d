"""A broadcast that forwards each message once. Its argument names a flaw of the last node."""
import json
import sys

flaw, seen, nodes = sys.argv[1], [], []


def send(source, to, body):
    print(json.dumps({"src": source, "dest": to, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    me, body = message["dest"], message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    nodes = body.get("node_ids", nodes)
    if "message" in body:
        seen.append(body["message"])
    if body["type"] == "copy":
        continue
    if body["type"] == "broadcast":
        for other in nodes[:-1] if flaw == "skipped" else nodes:
            if other != me:
                send(me, other, {"type": "copy", "message": body["message"]})
    if body["type"] == "read":
        reply["messages"] = seen
        if me == nodes[-1] and len(seen) > 30 and flaw == "text":
            reply["messages"] = "too many"
        if not seen and flaw == "null-if-empty":
            reply["messages"] = None
        if me == nodes[-1] and len(seen) > 30 and flaw == "error":
            reply.update(type="error", code=13, text="TypeError")
    send(me, message["src"], reply)
