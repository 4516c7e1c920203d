"""A counter that is correct, except that it cannot start from a file of seven records."""
import faultrig


def main(node):
    counts = {}

    def learn(others):
        for name, count in others.items():
            counts[name] = max(count, counts.get(name, 0))

    records = node.disk.read("counts")
    if len(records) == 7:
        raise KeyError("snapshot")
    for record in records:
        learn(record)
    total = counts.get(node.id, 0)

    @node.on("add")
    def add(request):
        nonlocal total
        total += request["body"]["delta"]
        own = {node.id: total}

        def saved():
            learn(own)
            node.reply(request, {"type": "add_ok"})

        node.disk.append("counts", own).then(saved)

    @node.on("read")
    def read(request):
        node.reply(request, {"type": "read_ok", "value": sum(counts.values())})

    node.on("gossip")(lambda request: learn(request["body"]["counts"]))

    def gossip():
        for peer in sorted(set(node.ids) - {node.id}):
            node.send(peer, {"type": "gossip", "counts": counts})
        node.timer(0.1, gossip)

    gossip()


faultrig.run(main)
