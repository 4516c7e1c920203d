"""A durable set and counter that gossip. After a restart, a node takes part only after 9 s."""
import os
import socket
import sys
import threading
import time

from json_http import call, serve

name, path, lock = socket.gethostname(), sys.argv[1] + "/log", threading.Lock()
ready = time.monotonic() + (9 if os.path.exists(path) else 0)
log = open(path, "a+", buffering=1)
log.seek(0)
updates = {f"{name}-{number}": int(line) for number, line in enumerate(log)}
own = len(updates)


def gossip():
    while True:
        time.sleep(1)
        for peer in ("n1", "n2", "n3") if time.monotonic() > ready else ():
            try:
                call(peer, "PUT", "/updates", dict(updates))
            except OSError:
                pass


def route(method, target, body):
    global own
    if time.monotonic() < ready:
        return 503, "warming up"
    with lock:
        if method == "PUT":
            updates.update(body)
        elif method == "POST":
            log.write(f"{body}\n")
            updates[f"{name}-{own}"] = body
            own += 1
        return 200, sum(updates.values()) if target == "/counter" else list(updates.values())


threading.Thread(target=gossip, daemon=True).start()
serve(route)
