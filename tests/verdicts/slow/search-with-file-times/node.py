"""Crashes if a file that it has just touched looks old."""
import pathlib
import time

import register_store


def watch():
    heartbeat = pathlib.Path(register_store.data, "alive")
    while True:
        before = time.time()
        heartbeat.touch()
        assert before - heartbeat.stat().st_mtime < 5, "the heartbeat file is old"
        time.sleep(0.5)


register_store.beside(watch)
register_store.serve()
