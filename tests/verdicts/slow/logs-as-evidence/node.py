"""Logs three events for each ID. Only the second goes to standard output."""
import itertools
import os
import sys
import threading

from json_http import serve

mode, ids, lock = sys.argv[1], itertools.count(1), threading.Lock()
output = open(1, "w", buffering=-1 if mode == "buffered" else 1)


def route(*_):
    with lock:
        number = next(ids)
        if mode == "prints" and number == 50:
            print("CORRUPT")
        if mode != "silent":
            os.write(2, f"asked {number}\n".encode())
            if mode != "skips" or number != 50:
                output.write(f"begun {number} {'.' * 40}\n")
            os.write(2, f"ended {number}\n".encode())
        return 200, number


serve(route)
