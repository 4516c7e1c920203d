"""A client of memcached for faultrig: requests as JSON lines on standard input, answers on standard
output.

    client.py NAME=ADDRESS:PORT,... TIMEOUT_MS FAILOVER

Every key has its server. With FAILOVER `true` the next one stands in for a server that has just
failed, as most libraries for memcached have it. No request is sent twice.
"""
import json
import socket
import sys
import time
from typing import Any

Body = dict[str, Any]
SHUNNED_FOR = 2  # seconds after a failure


def error(code: int, text: str) -> Body:
    return {"type": "error", "code": code, "text": text}


class Server:
    def __init__(self, peer: str, patience: float) -> None:
        self.name, place = peer.split("=")
        host, port = place.rsplit(":", 1)
        self.place = (host, int(port))
        self.patience = patience
        self.stream: Any = None
        self.shunned_until = 0.0

    def line(self) -> bytes:
        line: bytes = self.stream.readline()
        if not line.endswith(b"\n"):
            raise OSError("the server closed the connection")
        return line.strip()

    def fetch(self, key: str) -> tuple[Any, str]:
        """The value and its version."""
        self.stream.write(f"gets {key}\r\n".encode())
        self.stream.flush()
        head = self.line()
        if head == b"END":
            return None, ""
        if not head.startswith(b"VALUE"):
            raise OSError(repr(head))
        value = json.loads(self.line())
        self.line()  # END
        return value, head.split()[4].decode()

    def store(self, verb: str, key: str, value: Any, version: str = "") -> bytes:
        text = json.dumps(value)
        self.stream.write(f"{verb} {key} 0 0 {len(text)} {version}\r\n{text}\r\n".encode())
        self.stream.flush()
        return self.line()

    def serve(self, body: Body) -> Body:
        kind, key, version = body["type"], f"key:{body['key']}", ""
        may_have_happened = False
        try:
            if self.stream is None:
                self.stream = socket.create_connection(self.place, self.patience).makefile("rwb")
            if kind != "write":
                value, version = self.fetch(key)
                if kind == "read":
                    return {"type": "read_ok", "value": value}
                if value != body["from"]:
                    return error(22, "another value is there")
            may_have_happened = True
            if kind == "write":
                told = self.store("set", key, body["value"])
            else:
                told = self.store("cas", key, body["to"], version)
            if told == b"STORED":
                return {"type": f"{kind}_ok"}
            return error(14 if told in (b"EXISTS", b"NOT_FOUND") else 13, told.decode())
        except OSError as problem:
            self.stream = None  # a late answer must not be taken for another one
            self.shunned_until = time.monotonic() + SHUNNED_FOR
            return error(13 if may_have_happened else 11, str(problem))


def answer(body: Body) -> Body:
    if body["type"] not in ("read", "write", "cas"):
        return error(10, f"no words for {body['type']}")
    home = body["key"] % len(servers)
    ring = servers[home:] + servers[:home] if sys.argv[3] == "true" else [servers[home]]
    server = next((one for one in ring if one.shunned_until < time.monotonic()), ring[0])
    return server.serve(body) | {"served_by": server.name}


# Half the time limit, so that a failure is told in time.
servers = [Server(peer, int(sys.argv[2]) / 2000) for peer in sys.argv[1].split(",")]
for request in map(json.loads, sys.stdin):
    print(json.dumps({"body": answer(request["body"]) | {"in_reply_to": request["body"]["msg_id"]}}), flush=True)
