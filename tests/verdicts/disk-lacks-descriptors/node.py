"""Writes many small files, one at a time, and crashes if that fails."""
import time

import register_store


def write_files():
    time.sleep(0.7)
    for number in range(1200):
        with open(f"{register_store.data}/{number}", "w") as file:
            file.write("x")


register_store.beside(write_files)
register_store.serve()
