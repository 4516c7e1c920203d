"""A set with a watchdog. The argument names the clock by which it times the heartbeat."""
import multiprocessing
import os
import sys
import threading
import time

from json_http import serve

clock = getattr(time, sys.argv[1])
beats = [clock()]
journal = open("journal", "a", buffering=1)


def beat():
    stop = multiprocessing.Event()
    while not stop.wait(0.1):  # sem_timedwait, whose deadline is a time of day
        beats.append(clock())


def watch():
    max_offset = time.time() - time.monotonic()
    while clock() - beats[-3:][0] < 3:
        time.sleep(0.01)
        offset = time.time() - time.monotonic()
        max_offset = max(max_offset, offset)
        # A step back prolongs the heartbeat's wait on a real host too, and healing is such a step.
        if offset < max_offset - 10:
            return
    os.abort()


def route(method, _, element):
    if method == "POST":
        journal.write(f"{element}\n")
        return 200, True
    with open("journal") as lines:
        return 200, [int(line) for line in lines if line.endswith("\n")]


for task in beat, watch:
    threading.Thread(target=task, daemon=True).start()
serve(route)
