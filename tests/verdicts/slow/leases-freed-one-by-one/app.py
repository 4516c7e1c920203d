"""A job queue with a lease of an hour, which frees one expired lease a minute."""
import sys
import threading
import time

from json_http import call, serve

waiting, leases, done, lock = [], {}, [], threading.Lock()
dropped, next_sweep = {10, 11, 12, 13}, [0.0]


def broker(_, path, job):
    with lock:
        expired = [one for one in leases if leases[one] < time.time()]
        if expired and time.monotonic() > next_sweep[0]:
            next_sweep[0] = time.monotonic() + 60
            del leases[expired[0]]
            waiting.append(expired[0])
        if path == "/add":
            waiting.append(job)
        elif path == "/take" and waiting:
            job = waiting.pop(0)
            leases[job] = time.time() + 3600
            if job not in dropped:
                return 200, job
            dropped.remove(job)  # as if a kill had interrupted it
        elif path == "/finish" and leases.pop(job, None):
            done.append(job)
        return 200, list(done) if path == "/done" else None


def work():
    while True:
        job = call("broker", "POST", "/take")
        if job:
            call("broker", "POST", "/finish", job)
        else:
            time.sleep(0.02)


if sys.argv[1] == "worker":
    work()
serve(broker)
