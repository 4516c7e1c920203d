"""Transactions on lists, by optimistic concurrency control (Kung and Robinson, 1981).

The whole database is one value of `lin-kv`. A transaction works on what it has read there, and
commits by compare-and-set: so nothing came between, and it happened at that moment.
"""

import faultrig

STORE = "lin-kv"
ATTEMPTS = 5


def execute(database, steps):
    """The database afterwards, and the steps with what they have read."""
    after, done = dict(database), []
    for kind, key, value in steps:
        if kind == "r":
            value = after.get(str(key))
        else:
            after[str(key)] = after.get(str(key), []) + [value]
        done.append([kind, key, value])
    return after, done


def main(node):
    def read(then):
        node.ask(STORE, {"type": "read", "key": "database"}, lambda reply: then(reply["body"].get("value", {})))

    def swap(before, after, then):
        body = {"type": "cas", "key": "database", "from": before, "to": after, "create_if_not_exists": True}
        node.ask(STORE, body, lambda reply: then(reply["body"]["type"] == "cas_ok"))

    @node.on("txn")
    def txn(request):
        steps = request["body"]["txn"]

        def attempt(before, left):
            after, done = execute(before, steps)

            def on_swapped(is_swapped):
                if is_swapped:
                    node.reply(request, {"type": "txn_ok", "txn": done})
                elif left > 1:
                    read(lambda newer: attempt(newer, left - 1))
                else:
                    node.reply(request, {"type": "error", "code": 30, "text": "others came between"})

            if after == before:
                return on_swapped(True)
            swap(before, after, on_swapped)

        read(lambda database: attempt(database, ATTEMPTS))


faultrig.run(main)
