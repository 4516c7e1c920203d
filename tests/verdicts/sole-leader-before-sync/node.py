"""Wins at once and logs it, as etcd does. Its second process is killed before it syncs."""
import os
import sys
import time

import list_store

terms = os.open(sys.argv[1] + "/terms", os.O_CREAT | os.O_WRONLY | os.O_APPEND)
term = os.fstat(terms).st_size
print(f"became follower at term {term}\nbecame leader at term {term + 1}", flush=True)
if term == 1 and not os.path.exists(sys.argv[1] + "/was-slow"):
    open(sys.argv[1] + "/was-slow", "w").close()
    time.sleep(3)  # a slow disk
os.write(terms, b".")
list_store.run()
