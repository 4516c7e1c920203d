"""Registers in SQLite. Each request has its own connection, so `:memory:` keeps nothing."""
import sqlite3
import sys
from contextlib import closing

from web import serve


def route(method, path):
    with closing(sqlite3.connect(sys.argv[1], isolation_level=None)) as db:
        db.execute("pragma synchronous = off")
        db.execute("create table if not exists items (key primary key, value integer)")
        key, *value = path.split("/")[1:]
        if method == "PUT":
            db.execute("replace into items values (?, ?)", (key, *value))
        return 200, db.execute("select max(value) from items where key = ?", (key,)).fetchone()[0]


serve(route)
