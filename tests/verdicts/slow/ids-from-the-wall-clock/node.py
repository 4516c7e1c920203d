"""Issues IDs of a time and a sequence number, in the manner of Snowflake."""
import threading
import time

from json_http import serve

lock = threading.Lock()
last, sequence = 0, 0


def route(method, path, body):
    global last, sequence
    with lock:
        now = time.time_ns() // 10**8
        if path == "/refuses" and now < last:
            return 503, "the clock has moved backwards"
        sequence = sequence + 1 if now == last else 0
        last = now
        return 200, now * 1000 + sequence


serve(route)
