"""Named lists that survive kills. A write appends what is missing, and GET reads.

Its argument is the data folder. `on_add` sees the new length of a list.
"""
import json
import sys
import threading

from json_http import serve


def run(on_add=lambda length: None):
    lock, lists = threading.Lock(), {}
    log = open(sys.argv[1] + "/log", "a+", buffering=1)
    log.seek(0)
    for name, value in map(json.loads, log):
        lists.setdefault(name, []).append(value)

    def route(method, name, value):
        with lock:
            values = lists.setdefault(name, [])
            if method == "GET":
                return 200, list(values)
            if value not in values:
                log.write(json.dumps([name, value]) + "\n")
                values.append(value)
                on_add(len(values))
            return 200, True

    serve(route)


if __name__ == "__main__":
    run()
