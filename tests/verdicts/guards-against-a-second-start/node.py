"""A correct store, which guards its start as its mode says."""
import os
import sys
import time

from register_store import serve

mode = sys.argv[2]
if mode == "pid-file":
    if os.path.exists("pid"):
        with open("pid") as file:
            if os.path.exists("/proc/" + file.read()):
                sys.exit("already running")
    with open("pid", "w") as file:
        file.write(str(os.getpid()))
if mode == "lease":
    if os.path.exists("lease") and time.time() < os.path.getmtime("lease") + 2:
        raise RuntimeError("the store is locked by another process")
    open("lease", "w").close()
serve()
