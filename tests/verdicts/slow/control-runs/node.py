"""Compares two clocks if its mode says so. Only in the mode `wrong` is it faulty."""
import os
import sys
import time

import register_store

mode = sys.argv[2]


def compare():
    before = os.times().elapsed
    time.sleep(3)
    assert os.times().elapsed - before > 2.9, "the clocks disagree"


def first_time(name):
    is_first = not os.path.exists(f"{register_store.data}/{name}")
    os.makedirs(f"{register_store.data}/{name}", exist_ok=True)
    return is_first


if mode == "compares":
    register_store.beside(compare)
if mode == "compares-after-restart" and not first_time("started") and first_time("restarted"):
    register_store.beside(compare).join()
register_store.serve(wrong_reads=mode == "wrong")
