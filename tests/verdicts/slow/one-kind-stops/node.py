"""Registers in a shared file. The argument says which requests stop working."""
import itertools
import os
import sqlite3
import sys
import threading

from json_http import serve

mode, node, lock = sys.argv[1], sys.argv[2], threading.Lock()
is_restarted = os.path.exists("started")
os.makedirs("started", exist_ok=True)
requests, reads = itertools.count(), itertools.count()
db = sqlite3.connect(sys.argv[3], isolation_level=None, check_same_thread=False)
db.execute("PRAGMA synchronous = OFF")
db.execute("CREATE TABLE IF NOT EXISTS kv (k PRIMARY KEY, v)")


def route(method, path, body):
    if next(requests) > 100:
        if mode in (method, method + node):
            return 500, "pool exhausted"
        if mode in ("files", "quota") and method != "GET":
            return 400, "too many open files" if mode == "files" else "too many versions"
    if method == "GET" and is_restarted:
        read = next(reads)
        if read % 2 and (mode == "flaps" or read < 30):
            return 503, "connection is closed"
    with lock:
        if method == "GET":
            return 200, db.execute("SELECT max(v) FROM kv WHERE k = ?", [path]).fetchone()[0]
        if method == "PUT":
            db.execute("REPLACE INTO kv VALUES (?, ?)", [path, body])
            return 200, {}
        update = db.execute("UPDATE kv SET v = ? WHERE v = ? AND k = ?", [*body, path])
        return 200 if update.rowcount else 409, {}


serve(route)
