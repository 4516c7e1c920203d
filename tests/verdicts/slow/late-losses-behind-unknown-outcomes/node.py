"""A counter that loses two adds after 9 s, and responds with errors after a restart."""
import os
import threading
import time

from json_http import serve

lock = threading.Lock()
errors = 15 if os.path.exists("created") else 0
if not errors:
    open("created", "w").close()
losses_begin, losses = os.path.getmtime("created") + 9, 2
journal = open("journal", "a+", buffering=1)
journal.seek(0)
count = sum(int(line) for line in journal)


def route(method, path, body):
    global count, errors, losses
    with lock:
        if method == "GET":
            return 200, count
        if losses > 0 and time.time() > losses_begin:
            losses -= 1
            return 200, {}
        count += body
        print(body, file=journal)
        errors -= 1
        return (500 if errors >= 0 else 200), {}


serve(route)
