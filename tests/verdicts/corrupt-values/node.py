"""Registers over HTTP or Redis's protocol. The mode spoils every fifth value that is read."""
import itertools
import socketserver
import sys

from json_http import serve

protocol, mode = sys.argv[1:]
values, reads = {}, itertools.count(1)
SPOILERS = {
    "correct": lambda text: text,
    "old-text": lambda text: text,
    "suffix": lambda text: text + b"x",
    "fragment": lambda text: text[3:],
    "binary": lambda text: b"\0\1\2",
    "page": lambda text: b'<html lang="en">Back soon</html>',
}


def spoiled(text):
    return text if next(reads) % 5 else SPOILERS[mode](text)


def route(method, path, body):
    if method == "PUT":
        values[path] = body
        return 200, None
    if path not in values:
        return 404, None
    return 200, spoiled(b'{"value": %d}' % values[path])


class Redis(socketserver.StreamRequestHandler):
    def handle(self):
        while line := self.rfile.readline():
            count = int(line[1:])
            words = [self.rfile.read(int(self.rfile.readline()[1:]) + 2)[:-2] for _ in range(count)]
            self.wfile.write(self.respond(*words) + b"\r\n")

    def respond(self, command, *arguments):
        if command == b"SET":
            values[arguments[0]] = arguments[1]
            return b"+OK"
        if command != b"GET":
            return b"-ERR unknown command"
        if arguments[0] not in values:
            return b"$3\r\nold" if mode == "old-text" else b"$-1"
        text = spoiled(values[arguments[0]])
        return b"$%d\r\n%s" % (len(text), text)


if protocol == "http":
    serve(route)
socketserver.ThreadingTCPServer(("", 8080), Redis).serve_forever()
