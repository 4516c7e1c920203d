"""A set that has elements from the start, and refuses its first three requests."""
import itertools
import json
import socketserver

elements, requests = {1, 2, 3, 500000}, itertools.count()


def answer(body):
    if next(requests) < 3:
        return {"type": "error", "code": 11, "text": "loading"}
    if body["type"] == "read":
        return {"type": "read_ok", "value": list(elements)}
    elements.add(body["element"])
    return {"type": "add_ok"}


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            request = json.loads(line)
            body = answer(request["body"]) | {"in_reply_to": request["body"]["msg_id"]}
            reply = {"src": request["dest"], "dest": request["src"], "body": body}
            self.wfile.write(json.dumps(reply).encode() + b"\n")


socketserver.ThreadingTCPServer.request_queue_size = 100
socketserver.ThreadingTCPServer(("", 7000), Handler).serve_forever()
