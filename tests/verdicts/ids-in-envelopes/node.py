"""Issues IDs within objects. The path chooses their form."""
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
        "/measured": {"id": number % 15, "load": number + 0.5},
        "/text": f"Ticket {number % 15} issued at {number}.5",
        "/unique": {"data": {"invoiceNumber": number}, "requestId": number},
        "/snowflake": {"node": 1, "time": number // 15, "sequence": number % 15},
        "/recycles": os.urandom(16).hex(),
    }[path]


serve(route)
