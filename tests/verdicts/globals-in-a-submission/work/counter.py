"""A counter that is correct in a new process, but keeps its counts in a global variable."""
import faultrig

COUNTS = {}


def main(node):
    counts = COUNTS.setdefault(node.id, {})

    @node.on("add")
    def add(request):
        counts[node.id] = counts.get(node.id, 0) + request["body"]["delta"]
        node.reply(request, {"type": "add_ok"})

    @node.on("read")
    def read(request):
        node.reply(request, {"type": "read_ok", "value": sum(counts.values())})

    @node.on("gossip")
    def learn(request):
        for name, count in request["body"]["counts"].items():
            counts[name] = max(count, counts.get(name, 0))

    def gossip():
        for peer in sorted(set(node.ids) - {node.id}):
            node.send(peer, {"type": "gossip", "counts": counts})
        node.timer(0.1, gossip)

    gossip()


faultrig.run(main)
