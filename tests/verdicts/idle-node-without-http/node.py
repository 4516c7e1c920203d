"""A register store in JSON lines on n1. The other nodes only ever report an error of their own."""
import json
import socketserver
import sys

node, values = sys.argv[1], {}


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            message = json.loads(line)
            body = message["body"]
            reply = {"type": body["type"] + "_ok"}
            if node != "n1":
                reply = {"type": "error", "code": 11, "text": sys.argv[2]}
            elif body["type"] == "write":
                values[body["key"]] = body["value"]
            else:
                reply["value"] = values.get(body["key"])
            reply["in_reply_to"] = body["msg_id"]
            self.wfile.write(json.dumps({"src": node, "dest": message["src"], "body": reply})
                             .encode() + b"\n")


socketserver.ThreadingTCPServer.request_queue_size = 100
socketserver.ThreadingTCPServer(("", 8080), Handler).serve_forever()
