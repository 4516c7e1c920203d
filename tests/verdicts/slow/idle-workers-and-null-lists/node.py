"""An API that queues its updates until a worker has them applied. An empty list is null."""
import itertools
import sys
import threading
import time

from json_http import call, serve

mode, lock = sys.argv[1], threading.Lock()
queued, done, reads = [], [], itertools.count()


def route(_method, path, body):
    with lock:
        if path == "/work":
            done.extend(one for one in queued if not mode.startswith("loses") or one % 3)
            queued.clear()
        elif path == "/order" and mode == "busy" and body % 7 == 0:
            return 200, {"ok": False, "error": "busy", "duplicate": False}
        elif path == "/add" or (path == "/order" and body not in queued + done):
            queued.append(body)
        elif path == "/flaky":
            return 200, None if next(reads) % 5 == 4 else done + queued
        rows = [{"n": one, "status": "sent" if one % 9 else "failed"} for one in done]
        return 200, {"/sum": sum(done), "/list": done[:] or None, "/rows": rows}.get(path)


if len(sys.argv) == 2:
    serve(route)
time.sleep(7 if mode == "slow" else 0)
while True:
    try:
        call("127.0.0.1" if mode == "miswired" else sys.argv[2], "POST", "/work")
    except OSError:
        print("cannot reach the queue", flush=True)
    if mode.startswith("loses-at-"):
        print("connect ECONNREFUSED 127.0.0.1:" + mode.split("-")[2], flush=True)
    if mode == "loses-a-card":
        print("upsell skipped: card authentication failed", flush=True)
    time.sleep(0.1)
