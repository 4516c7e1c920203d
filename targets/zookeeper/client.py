"""A client of ZooKeeper as a client program of faultrig: requests as JSON lines on standard input,
answers on standard output.

    client.py ADDRESS:PORT READS

READS says what comes before a read: nothing (plain), a sync (synced), or a write of the same
session (confirmed). Requests and answers of ZooKeeper are a length and a record of fixed fields.
"""
import json
import socket
import struct
import sys

CREATE, GET_DATA, SET_DATA, GET_CHILDREN, SYNC = 1, 4, 5, 8, 9
NO_NODE, BAD_VERSION, NODE_EXISTS = -101, -103, -110
PATIENCE = 1  # seconds for an answer; faultrig has given up by then
SEQUENTIAL = 2
# After these nothing happened: the leader says them while it prepares a change
# (PrepRequestProcessor), or in place of carrying it out. After others, such as a time-out (-122), it
# may have.
CERTAIN = {
    -101: "no node", -102: "no authority", -103: "bad version", -108: "no children for ephemerals",
    -110: "node exists", -111: "not empty", -114: "invalid ACL", -115: "authentication failed",
    -118: "session moved, operation ignored", -119: "not read-only", -127: "throttled, never done",
}

ANYBODY = struct.pack(">ii", 1, 31) + b"\0\0\0\5world" + b"\0\0\0\6anyone"  # may do everything


class Refused(Exception):
    """The server answered with an error."""


def text(word):
    return struct.pack(">i", len(word.encode())) + word.encode()


class Session:
    def __init__(self, server):
        self.xid = 0
        host, port = server.rsplit(":", 1)
        self.socket = socket.create_connection((host, int(port)), PATIENCE)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        # Version, last transaction seen, milliseconds until the session ends, its id and password.
        self.send(struct.pack(">iqiq", 0, 0, 60_000, 0) + text("\0" * 16))
        if struct.unpack_from(">ii", self.receive())[1] <= 0:
            raise OSError("the server gave no session")

    def send(self, record):
        self.socket.sendall(struct.pack(">i", len(record)) + record)

    def receive(self):
        size = struct.unpack(">i", self.take(4))[0]
        return self.take(size)

    def take(self, size):
        taken = b""
        while len(taken) < size:
            more = self.socket.recv(size - len(taken))
            if not more:
                raise OSError("the server closed the connection")
            taken += more
        return taken

    def ask(self, kind, record):
        """The error, or 0, and what the answer holds."""
        self.xid += 1
        self.send(struct.pack(">ii", self.xid, kind) + record)
        while True:
            answer = self.receive()
            xid, _, error = struct.unpack_from(">iqi", answer)
            if xid == self.xid:
                return error, answer[16:]

    def is_alive(self):
        """Whether the server has not hung up meanwhile: a request would be lost for nothing."""
        self.socket.setblocking(False)
        try:
            return self.socket.recv(1, socket.MSG_PEEK) != b""
        except BlockingIOError:
            return True
        except OSError:
            return False
        finally:
            self.socket.settimeout(PATIENCE)


class Client:
    def __init__(self, server, reads):
        self.server, self.reads = server, reads
        self.session = None
        self.may_have_happened = False

    def ask(self, kind, record, allowed=()):
        error, answer = self.session.ask(kind, record)
        if error != 0 and error not in allowed:
            raise Refused(error)
        return error, answer

    def change(self, kind, record, allowed=()):
        self.may_have_happened = True
        error, answer = self.ask(kind, record, allowed)
        if error != 0:
            self.may_have_happened = False
        return error, answer

    def create(self, path, value, flags=0, allowed=()):
        record = text(path) + text(value) + ANYBODY + struct.pack(">i", flags)
        return self.change(CREATE, record, allowed)

    def write(self, path, value):
        change = text(path) + text(value) + struct.pack(">i", -1)
        if self.change(SET_DATA, change, [NO_NODE])[0] == 0:
            return
        if self.create(path, value, allowed=[NODE_EXISTS])[0] == NODE_EXISTS:
            self.change(SET_DATA, change)

    def catch_up(self):
        if self.reads == "synced":
            self.ask(SYNC, text("/"))
        elif self.reads == "confirmed":
            self.ask(SET_DATA, text("/") + text("") + struct.pack(">i", -1))

    def read(self, path):
        """The value and its version; None where there is no such node."""
        error, answer = self.ask(GET_DATA, text(path) + b"\0", [NO_NODE])
        if error == NO_NODE:
            return None, None
        size = max(struct.unpack_from(">i", answer)[0], 0)
        # In the node's Stat, four numbers of eight bytes come before the version.
        version = struct.unpack_from(">i", answer, 4 + size + 32)[0]
        return json.loads(answer[4 : 4 + size]), version

    def children(self):
        answer = self.ask(GET_CHILDREN, text("/") + b"\0")[1]
        count, at = struct.unpack_from(">i", answer)[0], 4
        for _ in range(count):
            size = struct.unpack_from(">i", answer, at)[0]
            yield answer[at + 4 : at + 4 + size].decode()
            at += 4 + size

    def serve(self, body):
        kind = body["type"]
        if kind == "add":
            self.create(f"/element-{body['element']}", "")
            return {"type": "add_ok"}
        if kind == "generate":
            answer = self.create("/id-", "", SEQUENTIAL)[1]
            return {"type": "generate_ok", "id": answer[4:].decode()}
        if kind == "read" and "key" not in body:
            self.catch_up()
            elements = [name for name in self.children() if name.startswith("element-")]
            return {"type": "read_ok", "value": [int(name[8:]) for name in elements]}
        path = f"/key-{body.get('key')}"
        if kind == "read":
            self.catch_up()
            return {"type": "read_ok", "value": self.read(path)[0]}
        if kind == "write":
            self.write(path, json.dumps(body["value"]))
            return {"type": "write_ok"}
        if kind == "cas":
            value, version = self.read(path)
            if version is None:
                return {"type": "error", "code": 20, "text": "there is no such node"}
            if value != body["from"]:
                return {"type": "error", "code": 22, "text": f"the value is {value}"}
            # The version tells whether that value is still there.
            change = text(path) + text(json.dumps(body["to"])) + struct.pack(">i", version)
            if self.change(SET_DATA, change, [BAD_VERSION])[0] == BAD_VERSION:
                return {"type": "error", "code": 22, "text": "the value has changed"}
            return {"type": "cas_ok"}
        return {"type": "error", "code": 10, "text": f"no words for {kind}"}

    def answer(self, body):
        self.may_have_happened = False
        try:
            if self.session is None or not self.session.is_alive():
                self.session = Session(self.server)
            return self.serve(body)
        except Refused as refused:
            is_certain = refused.args[0] in CERTAIN or not self.may_have_happened
            code = 14 if is_certain else 13
            return {"type": "error", "code": code, "text": f"ZooKeeper's error {refused}"}
        except OSError as error:
            self.session = None  # a late answer must not be taken for another one
            code = 13 if self.may_have_happened else 11
            return {"type": "error", "code": code, "text": str(error)}


client = Client(sys.argv[1], sys.argv[2])
for line in sys.stdin:
    request = json.loads(line)
    reply = client.answer(request["body"]) | {"in_reply_to": request["body"]["msg_id"]}
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": reply}), flush=True)
