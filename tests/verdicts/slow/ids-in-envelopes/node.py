"""Issues IDs within objects. The path chooses their form."""
import base64
import itertools
import os

from json_http import serve

numbers = itertools.count()


def route(_method, path, _body):
    number = next(numbers)
    if path == "/recycles" and number == 100:
        os._exit(0)
    return 200, {
        "/repeats": {"data": {"invoiceNumber": number % 15}, "requestId": number},
        "/candidates": {"candidate_id": number % 15, "created_at": number},
        "/stamped": {"id": f"u{number}", "timestamp": number * 9 // 10},
        "/measured": {"id": number % 15, "load": number + 0.5},
        "/text": f"Ticket {number % 15} issued at {number}.5",
        "/rows": [{"id": number % 15, "created_at": number}],
        "/wrapped-rows": {"rows": [[number % 15, f"2027-01-09T12:00:00.{number}"]]},
        "/csv": f"id,created_at\n{number % 15},2027-01-09T12:00:00.{number}\n".encode(),
        "/xml": f"<id>{number % 15}</id><issued>12:00:00.{number}</issued>".encode(),
        "/form": f"id={number % 15}&ts={10**12 + number}".encode(),
        "/batches": {"ids": [2 * number, 2 * number + 1, 2 * number + 2]},
        "/base64": base64.b64encode(os.urandom(8)).decode(),
        "/busy": {"id": number + 1} if number % 20 < 19 else {"id": 0, "retry_after": 1},
        "/desks": {"desk": number % 3, "ticket": number},
        "/quoted": {"id": number if number % 20 < 19 else str(number - 1)},
        "/tuple": ["n1", number // 15, number % 15],
        "/unique": {"data": {"invoiceNumber": number}, "requestId": number},
        "/snowflake": {"node": 1, "time": number // 15, "sequence": number % 15},
        "/recycles": os.urandom(16).hex(),
    }[path]


serve(route)
