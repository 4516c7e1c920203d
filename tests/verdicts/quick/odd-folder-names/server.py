"""A set of integers. Each line adds its number, if it has one, and gets the whole set."""
import json
import socketserver
import sys

elements = []


class Session(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            elements.extend(int(word) for word in line.split())
            self.wfile.write(json.dumps(elements).encode() + b"\n")


socketserver.ThreadingTCPServer(("", int(sys.argv[1])), Session).serve_forever()
