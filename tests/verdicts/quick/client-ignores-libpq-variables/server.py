"""Prints the startup message of each PostgreSQL client, and the options that it got itself."""
import os
import socketserver
import struct
import sys


class Session(socketserver.StreamRequestHandler):
    def handle(self):
        while len(head := self.rfile.read(4)) == 4:
            body = self.rfile.read(struct.unpack(">I", head)[0] - 4)
            if len(body) > 4:
                print("startup", body, flush=True)
                self.wfile.write(b"E" + struct.pack(">I", len(REFUSAL) + 4) + REFUSAL)
                return
            self.wfile.write(b"N")  # no TLS


REFUSAL = b"SFATAL\0C28000\0Mnobody may log in\0\0"
print("own options:", os.environ["PGOPTIONS"], flush=True)
socketserver.ThreadingTCPServer(("", int(sys.argv[1])), Session).serve_forever()
