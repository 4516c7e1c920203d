"""Redirects every request to its path with a final slash, as Django does."""
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(301)
        self.send_header("Location", self.path + "/")
        self.send_header("Content-Length", "0")
        self.end_headers()

    do_POST = do_GET


ThreadingHTTPServer(("", 8080), Handler).serve_forever()
