"""A small JSON server and client. A route returns a status and a body."""
import http.client
import json
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def call(address, method, path, body=None):
    connection = http.client.HTTPConnection(address, 8080, timeout=0.7)
    try:
        connection.request(method, path, json.dumps(body))
        return json.loads(connection.getresponse().read())
    except (http.client.HTTPException, ValueError) as error:
        raise ConnectionError(error) from None
    finally:
        connection.close()


def serve(route):
    class Handler(BaseHTTPRequestHandler):
        protocol_version, wbufsize = "HTTP/1.1", -1

        def do_GET(self):
            text = self.rfile.read(length := int(self.headers.get("Content-Length", 0)))
            if len(text) < length:
                raise ConnectionError
            try:
                status, body = route(self.command, self.path, json.loads(text or "null"))
            except OSError as error:
                status, body = 503, str(error)
            encoded = body if isinstance(body, bytes) else json.dumps(body).encode()
            content = b"" if status == 204 else encoded
            self.send_response(status)
            self.send_header("Content-Length", str(len(content)))
            self.end_headers()
            self.wfile.write(content)

        do_POST = do_PUT = do_GET

        def log_message(self, *_):
            pass

    ThreadingHTTPServer.request_queue_size = 100
    ThreadingHTTPServer(("", 8080), Handler).serve_forever()
