"""Syncs the whole file system now and then, and never a file."""
import ctypes
import os
import time

import register_store


def sync():
    folder = os.open(register_store.data, os.O_RDONLY)
    while True:
        time.sleep(0.3)
        ctypes.CDLL(None).syncfs(folder)


register_store.beside(sync)
register_store.serve()
