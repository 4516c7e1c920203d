"""A counter that is shown to people: as 1,012, or in the mode `short` as 1.012k."""
import sys
import threading

from json_http import serve

lock, count = threading.Lock(), 970


def route(method, path, body):
    global count
    with lock:
        count += body or 0
        is_short = sys.argv[1] == "short" and count >= 1000
        return 200, f"{count / 1000:.3f}k" if is_short else f"{count:,}"


serve(route)
