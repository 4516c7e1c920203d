"""n1 appends the writes to a log. The other nodes pull that log, and forward all requests."""
import json
import os
import sys
import threading
import time

from json_http import call, serve

node, primary, folder, mode = sys.argv[1:]
lock = threading.Lock()
os.makedirs(folder, exist_ok=True)
is_restarted = os.path.exists(f"{folder}/wal")
wal = open(f"{folder}/wal", "a+", buffering=1)
wal.seek(0)
log = [json.loads(line) for line in wal]


def append(entry):
    print(json.dumps(entry), file=wal)
    log.append(entry)
    print(f"applied index {len(log) + 995 * (mode != 'plain'):,}", flush=True)


def follow():
    while not (mode == "stops" and len(log) > 10):
        try:
            for entry in call(primary, "GET", f"/log/{len(log)}"):
                append(entry)
        except OSError:
            pass
        time.sleep(0.05)


def route(method, path, body):
    _, kind, key = path.split("/")
    if node != "n1":
        return 200, call(primary, method, path, body)
    with lock:
        if kind == "log":
            return 200, log[int(key):]
        if is_restarted and mode == "corrupt-key" and (method, key) == ("GET", "1"):
            return 500, "the index is corrupt"
        if is_restarted and mode == "forgets-sessions" and method == "PUT":
            return 403, "CSRF token missing"
        if method == "PUT":
            append([key, body])
        return 200, dict(log).get(key)


print("applied index", len(log), flush=True)
if node != "n1":
    threading.Thread(target=follow).start()
serve(route)
