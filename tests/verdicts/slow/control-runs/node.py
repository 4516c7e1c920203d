"""Compares two clocks if its mode says so. Only the modes `wrong` and `wrong-later` are bugs."""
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


if mode in ("compares", "wrong-later"):
    register_store.beside(compare)
if mode == "compares-after-restart" and not first_time("started") and first_time("restarted"):
    register_store.beside(compare).join()
is_control = mode == "wrong-later" and first_time("started") and register_store.count_start() > 1
register_store.serve(wrong_reads=mode == "wrong" or is_control)
