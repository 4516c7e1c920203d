"""A list that starts slowly."""
import time

from json_http import serve

rows = []


def route(method, _, body):
    rows.extend([body] if method == "POST" else [])
    return 200, list(rows)


time.sleep(1.5)
serve(route)
