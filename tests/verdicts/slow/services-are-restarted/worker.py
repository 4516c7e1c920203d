"""Exits when it loses the database, or after a batch of orders, and relies on being restarted."""
import sys
import time

from json_http import call

db, how = sys.argv[1:]
print("started", flush=True)
shipped = 0
while how != "batch" or shipped < 10:
    try:
        orders = set(call(db, "GET", "/queue")) - set(call(db, "GET", "/shipped"))
        if orders and how == "misconfigured":
            sys.exit("no such queue")
        for order in orders:
            shipped += call(db, "PUT", "/shipped", order)
    except OSError as error:
        print("lost the database:", error, flush=True)
        sys.exit(1 if how == "exit-1" else 0)
    time.sleep(0.1)
