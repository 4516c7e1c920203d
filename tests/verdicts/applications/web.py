"""A small JSON server. A route returns a status, a body and, optionally, headers."""
import json
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def serve(route):
    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            try:
                status, body, *headers = route(self.command, self.path)
            except OSError as error:
                status, body, headers = 503, str(error), []
            content = body if isinstance(body, bytes) else json.dumps(body).encode()
            self.send_response(status)
            for header in [("Content-Length", len(content)), *headers]:
                self.send_header(*header)
            self.end_headers()
            self.wfile.write(content)

        do_POST = do_PUT = do_GET

        def log_message(self, *_):
            pass

    ThreadingHTTPServer.request_queue_size = 100
    ThreadingHTTPServer.handle_error = lambda *_: None
    ThreadingHTTPServer(("", 8080), Handler).serve_forever()
