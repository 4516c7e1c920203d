"""A store that ignores {data}, and keeps its file in the folder that its mode names."""
import os
import sys

import register_store


def open_synced(path, flags):
    return os.open(path, flags | os.O_SYNC)


for name in ("store.pid", "store.conf", "server.log"):
    open(f"{sys.argv[1]}/{name}", "w").close()
with open(f"{sys.argv[1]}/store.log", "a") as log:
    log.write("[2027-01-05 04:24:34] INFO  listening on port 8080\n")
folders = {"tmp": "/tmp", "shm": "/dev/shm", "var": "/var/tmp", "tmp-database": "/tmp",
           "hidden": "/tmp/.kv", "cache": "/tmp/kv-cache"}
register_store.data = folders.get(sys.argv[2], "/tmp") + "/store"
os.makedirs(register_store.data, exist_ok=True)
if sys.argv[2] == "settings":
    os.symlink(f"{sys.argv[1]}/settings.db", register_store.data + "/log")
    register_store.open = lambda path, mode, **_: open(path, mode, 1, opener=open_synced)
    open(f"{sys.argv[1]}/settings.db", "a").close()
    os.fsync(os.open(sys.argv[1], os.O_RDONLY))
if sys.argv[2] == "tmp-database":
    for name in ("kv.log", "log.txt"):
        with open(f"{sys.argv[1]}/{name}", "a") as log:
            log.write("started\n")
    os.symlink("/dev/shm/kv.db", register_store.data + "/log")
register_store.serve(wrong_reads=sys.argv[2] == "wrong-from-the-start")
