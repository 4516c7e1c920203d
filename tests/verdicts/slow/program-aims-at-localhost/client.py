"""A client program that reports a failure to connect."""
import json
import socket
import sys

for line in sys.stdin:
    request = json.loads(line)
    try:
        socket.create_connection((sys.argv[1], 8080), 0.5).close()
        reply = {"code": 10}
    except OSError:
        reply = {"code": 11, "text": "cannot connect"}
    reply.update(type="error", in_reply_to=request["body"]["msg_id"])
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": reply}), flush=True)
