"""A job queue with a lease of an hour. Expired leases are freed only when a worker starts."""
import os
import sys
import threading
import time

from json_http import call, serve

waiting, leases, done, lock = [], {}, [], threading.Lock()


def broker(_, path, job):
    with lock:
        if path == "/add":
            waiting.append(job)
        elif path == "/take" and waiting:
            leases[waiting[0]] = time.time() + 3600
            return 200, waiting.pop(0)
        elif path == "/finish" and leases.pop(job, None):
            done.append(job)
        elif path == "/sweep":
            for expired in [one for one in leases if leases[one] < time.time()]:
                del leases[expired]
                waiting.append(expired)
        return 200, list(done) if path == "/done" else None


def work(marker):
    call("broker", "POST", "/sweep")
    while True:
        job = call("broker", "POST", "/take")
        # Only the first run's kill is sure to interrupt a job, so repeating it finds none.
        if job == 10 and not os.path.exists(marker):
            open(marker, "w").close()
            threading.Event().wait()
        if job:
            call("broker", "POST", "/finish", job)
        else:
            time.sleep(0.02)


if sys.argv[1] == "worker":
    work(sys.argv[2])
serve(broker)
