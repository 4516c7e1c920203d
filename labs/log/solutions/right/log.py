"""Logs with offsets, as Kafka has them. Nodes keep nothing: each log is one value of `lin-kv`."""

import faultrig

STORE = "lin-kv"


def main(node):
    def read(key, then):
        node.ask(STORE, {"type": "read", "key": key}, lambda reply: then(reply["body"].get("value")))

    def update(key, change, then):
        """`then` gets the new value. Only a change that was refused is made again."""

        def swap(before):
            after = change(before)
            body = {"type": "cas", "key": key, "from": before, "to": after, "create_if_not_exists": True}
            node.ask(STORE, body, lambda reply: then(after) if reply["body"]["type"] == "cas_ok" else read(key, swap))

        read(key, swap)

    def for_all(logs, work, then):
        """Calls `work(log, done)` for each, and `then` with what they are done with."""
        results = {}

        def done(log, result):
            results[log] = result
            if len(results) == len(logs):
                then({log: result for log, result in results.items() if result is not None})

        for log in logs:
            work(log, lambda result, log=log: done(log, result))
        if not logs:
            then({})

    @node.on("send")
    def send(request):
        body = request["body"]
        update(f"log {body['key']}", lambda messages: (messages or []) + [body["msg"]],
               lambda messages: node.reply(request, {"type": "send_ok", "offset": len(messages) - 1}))

    @node.on("poll")
    def poll(request):
        offsets = request["body"]["offsets"]

        def poll_one(log, done):
            read(f"log {log}", lambda messages: done(list(enumerate(messages or []))[offsets[log] :]))

        for_all(offsets, poll_one, lambda found: node.reply(request, {"type": "poll_ok", "msgs": found}))

    @node.on("commit_offsets")
    def commit_offsets(request):
        offsets = request["body"]["offsets"]

        def commit_one(log, done):
            update(f"committed {log}", lambda before: max(before or 0, offsets[log]), done)

        for_all(offsets, commit_one, lambda _: node.reply(request, {"type": "commit_offsets_ok"}))

    @node.on("list_committed_offsets")
    def list_committed_offsets(request):
        for_all(request["body"]["keys"], lambda log, done: read(f"committed {log}", done),
                lambda found: node.reply(request, {"type": "list_committed_offsets_ok", "offsets": found}))


faultrig.run(main)
