"""A client of RabbitMQ for faultrig: requests as JSON lines on standard input, answers on standard
output.

    client.py ADDRESS quorum|mirrored TIMEOUT_MS

A message is enqueued when the broker has confirmed it. A dequeued message is acknowledged only
after faultrig was told of it, so the client loses none; the broker may deliver it again.
"""
import json
import signal
import socket
import sys
from typing import Any

import pika

Body = dict[str, Any]
ADDRESS, QUEUE, PATIENCE = sys.argv[1], sys.argv[2], int(sys.argv[3]) / 1000
TO_CONNECT = 5  # seconds, in which a queue can be made


class Late(BaseException):
    """The library has no time limit for a call, and handles every Exception itself."""


def run_out(*_: Any) -> None:
    raise Late("no answer in time")


class Client:
    def __init__(self) -> None:
        self.connection: Any = None
        self.channel: Any = None
        self.delivery: int | None = None  # that is yet to be acknowledged

    def connect(self) -> None:
        self.connection = pika.BlockingConnection(pika.ConnectionParameters(ADDRESS, heartbeat=0))
        channel = self.connection.channel()
        kind = "quorum" if QUEUE == "quorum" else "classic"
        channel.queue_declare(QUEUE, durable=True, arguments={"x-queue-type": kind})
        channel.confirm_delivery()
        self.channel = channel

    def hang_up(self) -> None:
        """The library would wait for the broker's farewell."""
        try:
            self.connection._impl._transport._sock.shutdown(socket.SHUT_RDWR)
        except (AttributeError, OSError):
            pass  # there is no connection any more
        self.connection = self.channel = self.delivery = None

    def serve(self, body: Body) -> Body:
        if body["type"] == "enqueue":
            durable = pika.BasicProperties(delivery_mode=2)
            self.channel.basic_publish("", QUEUE, json.dumps(body["value"]), durable, mandatory=True)
            return {"type": "enqueue_ok"}
        if body["type"] != "dequeue":
            return {"type": "error", "code": 10, "text": f"no words for {body['type']}"}
        delivery, _, message = self.channel.basic_get(QUEUE)
        self.delivery = None if delivery is None else delivery.delivery_tag
        return {"type": "dequeue_ok", "value": None if delivery is None else json.loads(message)}

    def answer(self, body: Body) -> Body:
        may_have_happened = False
        try:
            if self.channel is None:
                signal.setitimer(signal.ITIMER_REAL, TO_CONNECT)
                self.connect()
            # A message that is not acknowledged stays in the queue.
            may_have_happened = body["type"] == "enqueue"
            signal.setitimer(signal.ITIMER_REAL, PATIENCE * 0.8)
            reply = self.serve(body)
            signal.setitimer(signal.ITIMER_REAL, 0)
            return reply
        except (Late, Exception) as problem:
            signal.setitimer(signal.ITIMER_REAL, 0)
            self.hang_up()
            return {"type": "error", "code": 13 if may_have_happened else 11, "text": repr(problem)}

    def acknowledge(self) -> None:
        try:
            if self.delivery is not None:
                self.channel.basic_ack(self.delivery)
            self.delivery = None
        except (OSError, pika.exceptions.AMQPError):
            self.hang_up()


signal.signal(signal.SIGALRM, run_out)
client = Client()
for request in map(json.loads, sys.stdin):
    reply = client.answer(request["body"]) | {"in_reply_to": request["body"]["msg_id"]}
    print(json.dumps({"body": reply}), flush=True)
    client.acknowledge()
