import socket
import sys

with socket.socket(socket.AF_UNIX) as node:
    node.connect("/run/control")
    sys.exit(node.recv(2) != b"ok")
