"""An API that queues jobs, and a worker that has them done once a minute."""
import sys
import time

from json_http import call, serve

waiting, done = set(), set()


def route(method, path, job):
    if path == "/work":
        done.update(waiting)
    elif method == "POST":
        waiting.add(job)
    return 200, list(done) if path == "/done" else []


if sys.argv[1] == "api":
    serve(route)
print("ERROR no module named metrics", flush=True)
while True:
    time.sleep(60)
    call(sys.argv[2], "POST", "/work")
