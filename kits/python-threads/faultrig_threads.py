"""The network, the disk and the trace of a node with threads, locks and sleeps of its own: see ids.py.

Such a node runs live, or in a machine that repeats. All methods may be called from any thread, and
every request is handled in a new one. A thread that raises ends the node.
"""

from __future__ import annotations

import itertools
import json
import os
import queue
import sys
import threading
import time
from typing import Any, Callable, Optional

Body = dict[str, Any]
Handler = Callable[[Body], Optional[Body]]


class Node:
    """Waits until it is told its name. Name its handlers then, and call `run`."""

    def __init__(self) -> None:
        init = json.loads(sys.stdin.readline())
        self.id: str = init["body"]["node_id"]
        self.ids: list[str] = init["body"]["node_ids"]  # all nodes, this one included
        self._handlers: dict[str, Handler] = {}
        self._calls: dict[int, queue.SimpleQueue[Body]] = {}
        self._numbers = itertools.count(time.time_ns() // 1000)  # answers to an earlier life find nobody
        self._output = threading.Lock()
        self._trace = os.open(os.environ.get("FAULTRIG_TRACE", os.devnull), os.O_WRONLY | os.O_APPEND | os.O_CREAT)
        threading.excepthook = _end
        self._reply(init, {"type": "init_ok"})

    def on(self, kind: str) -> Callable[[Handler], Handler]:
        """Decorates the handler of requests of this type, which returns the answer, or None for none."""
        return lambda handler: self._handlers.setdefault(kind, handler)

    def call(self, peer: str, body: Body, patience: float = 1.0) -> Body | None:
        """The answer. After None nobody knows whether the request was carried out."""
        number = next(self._numbers)
        answer = self._calls[number] = queue.SimpleQueue()
        self._send(peer, {**body, "msg_id": number})
        try:
            return answer.get(timeout=patience)
        except queue.Empty:
            return None
        finally:
            del self._calls[number]

    def address(self, peer: str) -> str:
        """The IP address, for nodes with sockets of their own. They may listen on any port but 7000."""
        return dict(pair.split("=") for pair in os.environ["FAULTRIG_ADDRESSES"].split(","))[peer]

    def log(self, event: str, **fields: Any) -> None:
        """A line of the node's trace."""
        os.write(self._trace, (json.dumps({**fields, "event": event}) + "\n").encode())

    def save(self, file: str, value: Any) -> None:
        """Returns when it is safe. After a crash the file is the old or the new one. One thread at a time."""
        with open(file + ".new", "w") as new:
            json.dump(value, new)
            new.flush()
            os.fsync(new.fileno())
        os.rename(file + ".new", file)
        folder = os.open(".", os.O_RDONLY)
        os.fsync(folder)
        os.close(folder)

    def load(self, file: str, otherwise: Any = None) -> Any:
        """What was saved last, in this life or an earlier one."""
        if not os.path.exists(file):
            return otherwise
        with open(file) as saved:
            return json.load(saved)

    def run(self) -> None:
        """Serves as a node, and does not return."""
        for line in sys.stdin:
            message = json.loads(line)
            if "in_reply_to" not in message["body"]:
                threading.Thread(target=self._handle, args=(message,)).start()
            elif answer := self._calls.get(message["body"].pop("in_reply_to")):
                answer.put(message["body"])
        os._exit(0)

    def _handle(self, request: Body) -> None:
        handler = self._handlers.get(request["body"]["type"], lambda _: {"type": "error", "code": 10})
        answer = handler(request["body"])
        if answer is not None:
            self._reply(request, answer)

    def _reply(self, request: Body, body: Body) -> None:
        self._send(request["src"], {**body, "in_reply_to": request["body"].get("msg_id")})

    def _send(self, dest: str, body: Body) -> None:
        line = json.dumps({"src": self.id, "dest": dest, "body": body}) + "\n"
        with self._output:
            sys.stdout.write(line)
            sys.stdout.flush()


def _end(failure: threading.ExceptHookArgs) -> None:
    sys.excepthook(failure.exc_type, failure.exc_value or failure.exc_type(), failure.exc_traceback)
    os._exit(1)
