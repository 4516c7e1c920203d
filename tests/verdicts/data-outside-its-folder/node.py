"""A store that ignores {data}, and keeps its file in the folder that its mode names."""
import os
import sys

import register_store

for name in ("store.pid", "store.conf", "server.log"):
    open(f"{sys.argv[1]}/{name}", "w").close()
folders = {"tmp": "/tmp", "shm": "/dev/shm", "var": "/var/tmp", "tmp-database": "/tmp"}
register_store.data = folders[sys.argv[2]] + "/store"
os.makedirs(register_store.data, exist_ok=True)
if sys.argv[2] == "tmp-database":
    for name in ("kv.log", "log.txt"):
        with open(f"{sys.argv[1]}/{name}", "a") as log:
            log.write("started\n")
    os.symlink("/dev/shm/kv.db", register_store.data + "/log")
register_store.serve()
