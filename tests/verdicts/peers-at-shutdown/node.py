"""A node that dies of an exception as soon as the first node is gone. That one counts for all."""
import itertools
import socket
import sys
import threading
import time

from json_http import call, serve

me, first, ids = sys.argv[1], sys.argv[2].split(",")[0], itertools.count()


def route(method, path, body):
    return 200, next(ids) if me == first else call(first, method, path)


threading.Thread(target=serve, args=(route,), daemon=True).start()
if me == first:
    listener = socket.create_server(("", 9000))
    peers = [listener.accept() for _ in itertools.count()]
while (peer := socket.socket()).connect_ex((first, 9000)):
    time.sleep(0.02)
peer.recv(1)
raise ConnectionError("the first node is gone")
