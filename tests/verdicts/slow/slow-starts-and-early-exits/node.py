"""A durable set that takes 8 s to start, a job queue, and a worker that exits after seven jobs."""
import sys
import time

from json_http import call, serve

role, waiting = sys.argv[1], []


def route(method, path, body):
    with open("done", "a+") as file:
        if path == "/work":
            if not waiting:
                return 200, "idle"
            print(waiting.pop(0), file=file)
        elif method == "POST" and role == "queue":
            waiting.append(body)
        elif method == "POST":
            print(body, file=file)
        file.seek(0)
        return 200, sorted({int(line) for line in file}) if method == "GET" else "done"


if role == "worker":
    for _ in range(7):
        while call("queue", "POST", "/work", 0) != "done":
            time.sleep(0.05)
else:
    time.sleep(8 if role == "slow" else 0)
    serve(route)
