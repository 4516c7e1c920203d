"""A key-value store with a primary and a backup, and numbered views that `lin-kv` keeps.

The primary answers when its backup has all that went before. A view is replaced by compare-and-set,
and only by a node that has all that was answered in it: its primary, or its backup.
"""

import faultrig

TICK, PATIENCE = 0.05, 0.3  # seconds


class Server:
    def __init__(self, node):
        self.node = node
        self.life = f"{node.id}/{node.random.random()}"  # a node that was started again has nothing
        self.view = None  # {"number", "primary", "life", "backup"}
        self.data = {}
        self.heard = node.now  # from the other one of the view
        # As a primary:
        self.changes, self.held = {}, []  # for the next message; answers that wait for it
        self.sent, self.sent_answers = None, []  # the message that is under way
        self.backup_life = None  # the first that it has told in this view
        self.taken = set()  # requests, since the network may bring them twice
        # As a backup: the view whose data it has, and the number of the last message in it.
        self.backs_up, self.count = None, 0
        self.takes_over = None  # the view of which it acknowledges nothing more
        for kind in "read", "write", "cas":
            node.on(kind)(self.request)
        node.on("forward")(self.forward)
        node.on("copy")(self.copy)
        if node.id == node.ids[0]:
            self.propose(node.ids[1])
        self.tick()

    def is_primary(self):
        return self.view is not None and self.view["life"] == self.life

    # --- views ---

    def tick(self):
        self.node.timer(TICK, self.tick)
        self.node.ask("lin-kv", {"type": "read", "key": "view"}, lambda reply: self.learn(reply["body"].get("value")))
        is_silent = self.node.now - self.heard > PATIENCE
        if self.is_primary() and is_silent:
            self.propose(self.spare_node())
        elif self.is_primary():
            self.send()
        elif is_silent and self.view and self.backs_up == self.view["number"]:
            self.takes_over = self.backs_up
            self.propose(self.spare_node())

    def spare_node(self):
        return next(peer for peer in self.node.ids if peer not in (self.view["primary"], self.view["backup"]))

    def propose(self, backup):
        number = self.view["number"] + 1 if self.view else 1
        view = {"number": number, "primary": self.node.id, "life": self.life, "backup": backup}
        body = {"type": "cas", "key": "view", "from": self.view, "to": view, "create_if_not_exists": True}
        self.node.ask("lin-kv", body, lambda reply: reply["body"]["type"] == "cas_ok" and self.learn(view))

    def learn(self, view):
        if view is None or (self.view and view["number"] <= self.view["number"]):
            return
        self.view, self.heard = view, self.node.now
        self.held = self.sent_answers + self.held if self.is_primary() else []
        self.sent, self.sent_answers, self.count, self.backup_life = None, [], 0, None
        if self.is_primary():
            self.node.log("became_primary", view=view["number"])
            self.changes = dict(self.data)  # a new backup has nothing
            self.send()

    # --- the primary ---

    def send(self):
        """One message at a time, again and again until it is acknowledged. An empty one is a heartbeat."""
        if self.sent is None:
            self.count += 1
            self.sent = {"type": "copy", "view": self.view, "count": self.count, "changes": self.changes}
            self.sent_answers, self.changes, self.held = self.held, {}, []
        sent = self.sent
        self.node.ask(self.view["backup"], {**sent, "life": self.backup_life}, lambda reply: self.on_copied(sent, reply))

    def on_copied(self, sent, reply):
        if sent is not self.sent:
            return
        if reply["body"]["type"] == "stranger":
            if self.backup_life is None:
                self.backup_life = reply["body"]["life"]
                self.send()
            return
        for request, answer in self.sent_answers:
            self.node.reply(request, answer)
        self.sent, self.sent_answers, self.heard = None, [], self.node.now
        if self.held:
            self.send()

    def take(self, request, body):
        key, answer = str(body["key"]), {"type": body["type"] + "_ok"}
        if body["type"] == "read":
            answer["value"] = self.data.get(key)
        elif body["type"] == "cas" and self.data.get(key) != body["from"]:
            answer = {"type": "error", "code": 22, "text": "another value is there"}
        else:
            self.data[key] = self.changes[key] = body["value"] if body["type"] == "write" else body["to"]
        self.held.append((request, answer))  # reads too: the backup may have taken over
        if self.sent is None:
            self.send()

    # --- the backup ---

    def copy(self, request):
        body = request["body"]
        self.learn(body["view"])
        number = body["view"]["number"]
        if number != self.view["number"] or number == self.takes_over:
            return
        if body["life"] != self.life:  # it is new, or was started again and has lost what came before
            return self.node.reply(request, {"type": "stranger", "life": self.life})
        if self.backs_up != number:
            self.backs_up, self.data = number, {}
        if body["count"] > self.count:
            self.count = body["count"]
            self.data.update(body["changes"])
        self.heard = self.node.now
        self.node.reply(request, {"type": "copied"})

    # --- clients ---

    def request(self, request):
        if self.is_primary():
            return self.take(request, request["body"])
        if self.view is None or self.view["primary"] == self.node.id:
            return self.node.reply(request, {"type": "error", "code": 11, "text": "no primary is known"})
        body = {"type": "forward", "view": self.view["number"], "request": request}
        self.node.ask(self.view["primary"], body, lambda reply: self.node.reply(request, reply["body"]))

    def forward(self, message):
        request = message["body"]["request"]
        name = request["src"], request["body"]["msg_id"]
        if not self.is_primary() or message["body"]["view"] != self.view["number"]:
            self.node.reply(message, {"type": "error", "code": 13, "text": "that view is over"})
        elif name not in self.taken:
            self.taken.add(name)
            self.take(message, request["body"])


faultrig.run(Server)
