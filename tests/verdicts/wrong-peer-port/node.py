"""A set whose nodes pull each other's elements, and log nothing if that fails."""
import http.client
import json
import sys
import threading
import time

from json_http import serve

port, mode, peers = int(sys.argv[1]), sys.argv[2], sys.argv[3].split(",")
items = set()


def pull(peer):
    connection = http.client.HTTPConnection(peer, port, timeout=0.5)
    connection.request("GET", "/items")
    theirs = json.loads(connection.getresponse().read())
    items.update(item for item in theirs if mode != "lossy" or item % 5)


def gossip():
    while mode != "idle":
        time.sleep(0.1)
        for peer in peers:
            try:
                pull(peer)
            except (OSError, http.client.HTTPException):
                pass


def route(method, _path, body):
    if method == "POST":
        items.add(body)
    return 200, list(items)


threading.Thread(target=gossip, daemon=True).start()
serve(route)
