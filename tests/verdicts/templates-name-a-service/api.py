"""Counts IDs on each replica, or accepts items with status 202. Updates need a key."""
import itertools
import socket
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

mode, ids, items = sys.argv[1], itertools.count(1), []


class Handler(BaseHTTPRequestHandler):
    protocol_version, wbufsize = "HTTP/1.1", -1

    def respond(self, status, body):
        text = str(body).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def do_GET(self):
        self.respond(200, items)

    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.headers.get("X-Key") != "open":
            self.respond(401, '"no key"')
        elif mode == "ids":
            self.respond(200, next(ids))
        else:
            print("add on", socket.gethostname(), flush=True)
            items.append(int(body))
            self.respond(202, "true")

    def log_message(self, *_):
        pass


ThreadingHTTPServer(("", 8080), Handler).serve_forever()
