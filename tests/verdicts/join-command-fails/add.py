"""Asks n1 to add a node, and prints the given text if n1 refuses."""
import json
import socket
import sys

with socket.create_connection(("n1", int(sys.argv[1])), 1) as leader:
    leader.sendall(b'{"src": "c", "body": {"type": "add_member", "msg_id": 1}}\n')
    if json.loads(leader.makefile().readline())["body"]["type"] == "error":
        sys.exit(sys.argv[2])
