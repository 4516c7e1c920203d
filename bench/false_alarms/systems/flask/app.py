"""Orders in PostgreSQL, served by Flask. The unique key makes a repeated request harmless."""

import os

from flask import Flask, request
from psycopg_pool import ConnectionPool

app = Flask(__name__)
pool = ConnectionPool(
    os.environ["DATABASE_URL"],
    # Psycopg has no read timeout, so a half-open connection would block a request for two hours.
    kwargs={"keepalives_idle": 10},
    check=ConnectionPool.check_connection,
    open=True,
)


@app.post("/orders")
def add_order() -> tuple[str, int]:
    number = request.get_json()["number"]
    with pool.connection() as connection:  # Leaving the block commits.
        connection.execute(
            "INSERT INTO orders (number) VALUES (%s) ON CONFLICT DO NOTHING", [number]
        )
    return "", 201


@app.get("/orders")
def list_orders() -> list[int]:
    with pool.connection() as connection:
        return [number for (number,) in connection.execute("SELECT number FROM orders")]
