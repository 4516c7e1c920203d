"""A set whose nodes send each other their elements, and log nothing if that fails."""
import json
import socket
import sys
import threading
import time

from json_http import serve

port, mode, peers = int(sys.argv[1]), sys.argv[2].split(","), sys.argv[3].split(",")
kind = socket.SOCK_DGRAM if "udp" in mode else socket.SOCK_STREAM
items = set()


def send(peer, to, how):
    try:
        with socket.socket(type=how) as link:
            link.connect((peer, to))
            link.sendall(json.dumps(list(items)).encode())
    except OSError:
        pass


def gossip():
    while "idle" not in mode:
        time.sleep(0.1)
        for peer in peers:
            send(peer, port, kind)
            if "metrics" in mode:
                send(peer, 9100, socket.SOCK_STREAM)


def listen():
    server = socket.socket(type=kind)
    server.bind(("127.0.0.1" if "loopback" in mode else "", 7946))
    if kind == socket.SOCK_STREAM:
        server.listen()
    while True:
        text = server.recv(65536) if "udp" in mode else server.accept()[0].makefile().read()
        items.update(item for item in json.loads(text) if "lossy" not in mode or item % 5)


def route(method, _path, body):
    if "standby" in mode and socket.gethostname() == "n3":
        return 503, "this node is a standby"
    if method == "POST":
        items.add(body)
    return 200, list(items)


threading.Thread(target=listen, daemon=True).start()
threading.Thread(target=gossip, daemon=True).start()
serve(route)
