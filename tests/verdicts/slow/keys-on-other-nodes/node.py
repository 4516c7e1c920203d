"""Each key belongs to one node, to which the others redirect. A restart may break a node."""
import os
import socket
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

path, values = sys.argv[1] + "/log", {}
bug = sys.argv[2] if os.path.exists(path) else "none"
log = open(path, "a+", buffering=1)
log.seek(0)
values.update(line.split() for line in log)
lock = threading.Lock()


class Handler(BaseHTTPRequestHandler):
    protocol_version, wbufsize = "HTTP/1.1", -1

    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        owner = f"n{int(self.path[1:]) % 3 + 1}"
        is_owner = owner == socket.gethostname() and bug != "redirects"
        is_refused = body and bug == "read-only"
        with lock:
            if is_owner and body and not is_refused:
                log.write(f"{self.path} {body.decode()}\n")
                values[self.path] = body.decode()
            text = values.get(self.path, "null").encode()
        self.send_response(307 if not is_owner else 503 if is_refused else 200)
        if not is_owner:
            self.send_header("Location", f"http://{socket.gethostbyname(owner)}:8080{self.path}")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    do_PUT = do_GET

    def log_message(self, *_):
        pass


ThreadingHTTPServer(("", 8080), Handler).serve_forever()
