"""Keeps a connection to the server, and complains as soon as it ends."""
import os
import signal
import socket
import sys

socket.create_connection((sys.argv[1], 8080)).recv(1)
os.write(2, b"lost the server\n")
signal.pause()
