"""n1 streams to n2, which only listens. n2 notes when it learns that the connection has ended."""
import contextlib
import socket
import sys
import threading
import time

from json_http import serve


def send():
    connection = socket.create_server(("", 9000)).accept()[0]
    while True:
        connection.sendall(b".")
        time.sleep(0.02)


def receive():
    while (connection := socket.socket()).connect_ex(("n1", 9000)):
        time.sleep(0.02)
    print("connected", flush=True)
    with contextlib.suppress(ConnectionResetError):
        while connection.recv(1024):
            pass
    print("closed by the peer", flush=True)


threading.Thread(target=send if sys.argv[1] == "n1" else receive, daemon=True).start()
serve(lambda *_: (200, f"{sys.argv[1]}-{time.monotonic_ns()}"))
