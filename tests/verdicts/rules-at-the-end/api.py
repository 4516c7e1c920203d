"""Logs `done` two seconds after each request, except for one in the mode `skips`."""
import itertools
import os
import sys
import threading

from json_http import serve

ids = itertools.count(1)


def route(*_):
    number = next(ids)
    os.write(2, f"asked {number}\n".encode())
    if sys.argv[1] != "skips" or number != 5:
        threading.Timer(2, os.write, (2, f"done {number}\n".encode())).start()
    return 200, number


serve(route)
