"""A durable queue that starts with an old item, and connects on its first request."""
import itertools
import sqlite3
import threading

from json_http import serve

lock, requests = threading.Lock(), itertools.count()
db = sqlite3.connect("queue.db", isolation_level=None, check_same_thread=False)
db.execute("CREATE TABLE IF NOT EXISTS items AS SELECT 9000 AS item")
POP = "DELETE FROM items WHERE rowid = (SELECT min(rowid) FROM items) RETURNING item"


def route(_, path, body):
    if next(requests) == 0:
        return 503, "not connected yet"
    with lock:
        if path == "/push":
            db.execute("INSERT INTO items VALUES (?)", [body])
            return 200, None
        rows = db.execute(POP).fetchall()
        return 200, rows[0][0] if rows else None


serve(route)
