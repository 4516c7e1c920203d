"""Each key belongs to one node, to which the others redirect."""
import socket
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

values = {}


class Handler(BaseHTTPRequestHandler):
    protocol_version, wbufsize = "HTTP/1.1", -1

    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        owner = f"n{int(self.path[1:]) % 3 + 1}"
        is_owner = owner == socket.gethostname()
        if is_owner and body:
            values[self.path] = body
        text = values.get(self.path, b"null")
        self.send_response(200 if is_owner else 307)
        if not is_owner:
            self.send_header("Location", f"http://{socket.gethostbyname(owner)}:8080{self.path}")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    do_PUT = do_GET

    def log_message(self, *_):
        pass


ThreadingHTTPServer(("", 8080), Handler).serve_forever()
