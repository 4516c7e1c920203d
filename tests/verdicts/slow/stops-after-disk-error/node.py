"""A set that refuses all requests from its first disk error until it is restarted."""
import os
import sys
import threading

from json_http import serve

is_broken = False
lock, journal = threading.Lock(), open(sys.argv[1] + "/journal", "ab+", 0)
journal.seek(0)
elements = set(map(int, journal.read().split()))


def route(method, path, element):
    global is_broken
    with lock:
        try:
            if not is_broken and method == "POST":
                journal.write(b"%d\n" % element)
                os.fsync(journal.fileno())
                elements.add(element)
            if not is_broken:
                return 200, sorted(elements)
        except OSError as error:
            print("stopped until restarted:", error, flush=True)
            is_broken = True
        return 503, "stopped"


serve(route)
