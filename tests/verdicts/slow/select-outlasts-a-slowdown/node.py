"""A correct set. From its first request on, it waits up to 90 s for a pipe that takes 35 s."""
import json
import os
import select
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

elements, has_request, (near, far) = [], threading.Event(), os.pipe()


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        has_request.set()
        if self.command == "POST":
            elements.append(int(self.rfile.read(int(self.headers["Content-Length"]))))
        text = json.dumps(elements).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    do_POST = do_GET


def wake():
    time.sleep(35)
    os.write(far, b".")


ThreadingHTTPServer.request_queue_size = 64
threading.Thread(target=ThreadingHTTPServer(("", 8080), Handler).serve_forever).start()
has_request.wait()
threading.Thread(target=wake).start()
print("woken by the pipe" if select.select([near], [], [], 90)[0] else "timed out", flush=True)
