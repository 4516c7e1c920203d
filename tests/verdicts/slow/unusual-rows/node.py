"""An API that keeps a row for each repeated request, with a mark of its own."""
import sys
import threading

from json_http import serve

mode, lock, rows, seen = sys.argv[1], threading.Lock(), [], set()


def route(_method, _path, element):
    with lock:
        if element is None:
            return 200, rows
        is_repeat = element in seen
        seen.add(element)
        if mode == "also-loses" and element % 5 == 4:
            return 200, {}
        if mode == "also-loses" and element % 5 == 3 and element > 50:
            rows.append({"id": len(rows) + 1, "n": element, "deletedAt": "2027-01-09T10:00:00Z"})
        is_charged = not is_repeat or (mode == "also-charges" and element > 60)
        deleted = None if is_charged else "2027-01-09T10:00:00Z"
        rows.append({"id": len(rows) + 1, "n": element, "deletedAt": deleted})
        return 200, {}


serve(route)
