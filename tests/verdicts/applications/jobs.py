"""A job queue: `jobs.py broker LEASE`, `jobs.py api` or `jobs.py worker MODE`.

A job that is taken and not acknowledged is offered again after its lease.
"""
import json
import os
import sys
import threading
import time
from urllib.request import urlopen

from web import serve

known, due, done, lock = set(), {}, [], threading.Lock()
scheduler = {"locked_until": 0}


def call(path):
    try:
        with urlopen("http://broker:8080" + path, b"", timeout=1) as response:
            return json.load(response)
    except Exception as error:
        raise OSError(error) from None


def apply(verb, job):
    if verb == "add" and job not in known:
        known.add(job)
        due[job] = 0
    elif verb == "effect":
        done.append(job)
    elif verb == "ack":
        due.pop(job, None)


def broker(_, path):
    with lock:
        if path == "/done":
            return 200, list(done)
        if path == "/take":
            jobs = [job for job in due if due[job] <= time.time()][:1]
            due.update({job: time.time() + float(sys.argv[2]) for job in jobs})
            return 200, jobs
        if path in ("/lock", "/unlock"):
            is_free = path == "/unlock" or scheduler["locked_until"] <= time.time()
            if is_free:
                scheduler["locked_until"] = time.time() + 600 if path == "/lock" else 0
            return 200, is_free
        _, verb, job = path.split("/")
        print(verb, job, file=journal)
        apply(verb, int(job))
        return 200, {}


def work(mode):
    reached, count, first_job = time.monotonic(), 0, None
    while True:
        if mode == "exits-after-a-second" and first_job and time.monotonic() > first_job + 1.2:
            sys.exit(12)
        try:
            if mode == "takes-a-lock" and not call("/lock"):
                time.sleep(0.2)
                continue
            jobs = call("/take")
            reached = time.monotonic()
            for job in jobs:
                count += 1
                first_job = first_job or reached
                if job == 25 and mode.startswith("fails-once") and not os.path.exists("failed"):
                    open("failed", "w").close()
                    if mode == "fails-once-quietly":
                        sys.exit(1)
                    raise RuntimeError("the connection fee of job 25 timed out")
                if count == 3 and mode == "interrupted-before-effect":
                    continue
                if count != 3 or mode != "drops-a-job":
                    call(f"/effect/{job}")
                if count != 3 or mode != "interrupted-after-effect":
                    call(f"/ack/{job}")
            if mode == "takes-a-lock":
                call("/unlock")
            if not jobs or mode == "slow":
                time.sleep(0.2)
        except OSError as error:
            if mode == "dies-when-disconnected":
                raise
            if mode == "dies-in-its-own-words":
                raise RuntimeError("nothing more to do") from None
            if mode == "mishandles-errors":
                print(error.job)
            if mode == "gives-up" and time.monotonic() - reached > 6:
                threading.Event().wait()
            time.sleep(0.1)


if sys.argv[1] == "worker":
    if sys.argv[2] == "misconfigured":
        time.sleep(2)
        raise ImportError("no module named tasks")
    if sys.argv[2] == "deep-stack":
        time.sleep(2)
        sys.exit("w.rb:1: wrong password (RuntimeError)" + "\n\tfrom w.rb:2" * 8)
    if sys.argv[2] == "singleton":  # each process holds the queue for an hour from its start
        if os.path.exists("held-until"):
            until = float(open("held-until").read())
            while time.time() < until:
                time.sleep(0.2)
        with open("held-until", "w") as lease:
            print(time.time() + 3600, file=lease)
    if sys.argv[2] == "works-until-restarted":
        if os.path.exists("started"):
            threading.Event().wait()
        open("started", "w").close()
    work(sys.argv[2])
if sys.argv[1] == "api":
    serve(lambda _, path: (200, call(path)))
journal = open("journal", "a+", buffering=1)
journal.seek(0)
for line in journal.readlines():
    apply(line.split()[0], int(line.split()[1]))
serve(broker)
