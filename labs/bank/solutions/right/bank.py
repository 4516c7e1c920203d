"""A bank on many nodes, with two-phase commit and presumed abort (Mohan, Lindsay and Obermarck, 1986).

The node that a client asks coordinates. A participant takes part in one transaction at a time, and
coordinators ask participants in the order of their names, so nobody waits in a circle.
"""

import faultrig

ACCOUNTS, FIRST_BALANCE = 6, 20
AGAIN, PATIENCE = 0.02, 0.5  # seconds until a question is asked again; until a coordinator gives up


class Bank:
    def __init__(self, node):
        self.node = node
        self.accounts = {str(a): FIRST_BALANCE for a in range(ACCOUNTS) if self.home_of(a) == node.id}
        # As a participant:
        self.prepared = None  # the transaction that has the lock: {"name", "coordinator", "changes"}
        self.ended = set()  # so that a late copy of `prepare` begins nothing anew
        # As a coordinator. An unknown transaction counts as aborted.
        self.undecided, self.committed = set(), set()
        for kind, what in node.disk.read("bank"):
            if kind == "prepared":
                self.prepared = what
            elif kind == "ended":
                self.end(what)
            elif kind == "committed":
                self.committed.add(what)
        for kind in "transfer", "read", "prepare", "decision", "question":
            node.on(kind)(getattr(self, kind))
        self.ask_coordinator()

    def home_of(self, account):
        return self.node.ids[int(account) % len(self.node.ids)]

    def save(self, kind, what, then=lambda: None):
        self.node.disk.append("bank", [kind, what]).then(then)

    # --- the coordinator ---

    def transfer(self, request):
        body, parts = request["body"], {}
        for account, amount in (body["from"], -body["amount"]), (body["to"], body["amount"]):
            parts.setdefault(self.home_of(account), {})[str(account)] = amount
        self.coordinate(request, parts, lambda _: {"type": "transfer_ok"})

    def read(self, request):
        parts = {peer: {} for peer in self.node.ids}
        self.coordinate(request, parts, lambda balances: {"type": "read_ok", "balances": balances})

    def coordinate(self, request, parts, answer_of):
        name = f"{request['src']}/{request['body']['msg_id']}"
        left, balances, deadline = sorted(parts), {}, self.node.now + PATIENCE
        self.undecided.add(name)

        def ask(peer):
            if left[:1] != [peer]:
                return
            if self.node.now > deadline:
                return abort(11, "a participant is busy or silent")
            transaction = {"name": name, "coordinator": self.node.id, "changes": parts[peer]}
            self.node.ask(peer, {"type": "prepare", "transaction": transaction}, on_vote)
            self.node.timer(AGAIN, lambda: ask(peer))

        def on_vote(reply):
            if left[:1] != [reply["src"]]:
                return
            if not reply["body"]["yes"]:
                return abort(22, "too little money")
            balances.update(reply["body"]["balances"])
            left.pop(0)
            if left:
                return ask(left[0])
            self.save("committed", name, commit)

        def commit():
            self.committed.add(name)
            tell("commit", answer_of(balances))

        def abort(code, text):
            left.clear()
            tell("abort", {"type": "error", "code": code, "text": text})

        def tell(decision, answer):
            self.undecided.remove(name)
            self.node.log("decided", transaction=name, decision=decision)
            for peer in parts:
                self.node.send(peer, {"type": "decision", "name": name, "decision": decision})
            self.node.reply(request, answer)

        ask(left[0])

    def question(self, message):
        name = message["body"]["name"]
        if name not in self.undecided:
            decision = "commit" if name in self.committed else "abort"
            self.node.send(message["src"], {"type": "decision", "name": name, "decision": decision})

    # --- a participant ---

    def prepare(self, message):
        transaction = message["body"]["transaction"]
        name = transaction["name"]
        if name in self.ended or (self.prepared and self.prepared["name"] != name):
            return
        if any(self.accounts[account] + amount < 0 for account, amount in transaction["changes"].items()):
            return self.node.reply(message, {"type": "vote", "yes": False})
        self.prepared = transaction
        vote = {"type": "vote", "yes": True, "balances": dict(self.accounts)}

        def promise():
            self.node.log("prepared", transaction=name)
            self.node.reply(message, vote)

        self.save("prepared", transaction, promise)

    def ask_coordinator(self):
        """Only the coordinator can end what this node has promised."""
        if self.prepared:
            self.node.send(self.prepared["coordinator"], {"type": "question", "name": self.prepared["name"]})
        self.node.timer(5 * AGAIN, self.ask_coordinator)

    def decision(self, message):
        name, decision = message["body"]["name"], message["body"]["decision"]
        if self.prepared and self.prepared["name"] == name:
            self.node.log("decided", transaction=name, decision=decision)
            self.save("ended", decision)  # if that is lost, the coordinator is asked again
            self.end(decision)

    def end(self, decision):
        for account, amount in self.prepared["changes"].items() if decision == "commit" else []:
            self.accounts[account] += amount
        self.ended.add(self.prepared["name"])
        self.prepared = None


faultrig.run(Bank)
