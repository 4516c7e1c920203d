"""A correct register store over HTTP that survives kills. Scenarios link to this file."""
import json
import os
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

data = sys.argv[1]


def count_start():
    """How often the scenario has started a node, including this time."""
    with open(os.path.dirname(sys.argv[0]) + "/starts", "a") as file:
        file.write("x")
        return file.tell()


def beside(task):
    """Runs the task in a thread. The node crashes if it raises an exception."""
    def crash(error):
        sys.excepthook(error.exc_type, error.exc_value, error.exc_traceback)
        os.abort()

    threading.excepthook = crash
    thread = threading.Thread(target=task, daemon=True)
    thread.start()
    return thread


def serve(wrong_reads=False):
    lock, log = threading.Lock(), open(data + "/log", "a+", buffering=1)
    log.seek(0)
    items = dict(json.loads(line) for line in log)

    class Handler(BaseHTTPRequestHandler):
        protocol_version, wbufsize = "HTTP/1.1", -1

        def log_message(self, *_):
            pass

        def do_GET(self):
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            with lock:
                if self.command == "PUT":
                    items[self.path] = json.loads(body)
                    log.write(json.dumps([self.path, items[self.path]]) + "\n")
                text = json.dumps(999999 if wrong_reads else items.get(self.path)).encode()
            self.send_response(200)
            self.send_header("Content-Length", str(len(text)))
            self.end_headers()
            self.wfile.write(text)

        do_PUT = do_GET

    ThreadingHTTPServer.request_queue_size = 64
    ThreadingHTTPServer(("", 8080), Handler).serve_forever()
