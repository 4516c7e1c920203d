"""A register over HTTP or JSON lines, with the TLS and the token that its arguments ask for."""
import json
import os
import socketserver
import ssl
import sys
import threading
from http.server import BaseHTTPRequestHandler

protocol, certificate, folder = sys.argv[1:]
token = open(folder + "/secret").read().strip()
items = {}
lock = threading.Lock()


class Http(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        with lock:
            value, version = items.get(self.path, (b"null", 0))
            status = 200
            if self.headers["Authorization"] != "Bearer " + token:
                status, value = 401, f"\x1b[2J{self.headers['Authorization']} is wrong".encode()
            elif self.headers["If-Match"] not in (None, f'"{version}"'):
                status = 412
            elif body:
                items[self.path] = body, version + 1
        head = f'HTTP/1.1 {status} X\r\nETag: "{version}"\r\nContent-Length: {len(value)}\r\n\r\n'
        self.wfile.write(head.encode() + value)

    do_PUT = do_GET


class Lines(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            body = json.loads(line)["body"]
            with lock:
                if body["type"] == "write":
                    items[body["key"]] = body["value"]
                reply = {"type": body["type"] + "_ok", "value": items.get(body["key"])}
            reply["in_reply_to"] = body["msg_id"]
            self.wfile.write(json.dumps({"body": reply}).encode() + b"\n")


class Server(socketserver.ThreadingTCPServer):
    request_queue_size = 64

    def finish_request(self, request, address):
        if certificate != "none":
            request = context.wrap_socket(request, server_side=True, do_handshake_on_connect=False)
            try:
                request.do_handshake()
            except OSError:
                return request.close()
        super().finish_request(request, address)


if certificate != "none":
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=folder + "/ca.pem")
    context.load_cert_chain(f"{folder}/{certificate}.pem", f"{folder}/{certificate}.key")
    context.verify_mode = ssl.CERT_REQUIRED
Server(("", int(os.environ["PORT"])), Http if protocol == "http" else Lines).serve_forever()
