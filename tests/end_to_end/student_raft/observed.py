"""The Raft of raft.py beside this file, logging the events of the rule set `raft` (docs/rules.md).

It changes nothing that the Raft does. A promise is logged when the answer that makes it leaves.
"""

from typing import Any

import faultrig

run, faultrig.run = faultrig.run, lambda main: None  # raft.py ends by running its own class
from raft import Raft  # noqa: E402


def value_of(entry: list[Any]) -> str:
    return entry[1]["id"] if entry[1] else "nothing"


class Observed(Raft):
    def __init__(self, node: faultrig.Node) -> None:
        self.acknowledged: list[list[Any]] = [[0, None]]  # the log, as far as `appended` has told it
        self.say, self.answer = node.log, node.reply
        node.log, node.reply = self.log_leader, self.reply
        super().__init__(node)

    def log_leader(self, event: str, term: int) -> None:
        self.say(event, term=term, last=len(self.log) - 1)

    def reply(self, request: faultrig.Message, body: faultrig.Body) -> None:
        if body.get("granted"):
            self.say("voted", term=body["term"], candidate=request["src"])
        elif body["type"] == "appended" and "last" in body:
            self.log_appended(request.get("log", self.log)[: body["last"] + 1])
        self.answer(request, body)

    def log_appended(self, log: list[list[Any]]) -> None:
        known = self.acknowledged
        if log == known[: len(log)]:
            return
        for index, entry in enumerate(log):
            if index >= len(known) or known[index] != entry:
                self.say("appended", index=index, term=entry[0], value=value_of(entry), previous=log[index - 1][0])
        self.acknowledged = log

    def ask_for_votes(self, term: int) -> None:
        if term == self.term:
            self.say("voted", term=term, candidate=self.node.id)
        super().ask_for_votes(term)

    def add(self, command: Any) -> None:
        self.say("proposed", term=self.term, index=len(self.log))
        super().add(command)

    def append(self, request: faultrig.Message) -> None:
        super().append(request)
        request["log"] = list(self.log)  # a later leader may cut it before the disk lets the answer go

    def on_kept(self, peer: str, term: int, last: int) -> None:
        before = self.commit
        super().on_kept(peer, term, last)
        if self.commit > before:
            self.say("counted", index=self.commit, term=self.term)

    def apply(self, commit: int) -> None:
        before = self.applied
        super().apply(commit)
        if self.applied > before:
            self.say("committed", index=self.commit, term=self.term)
        for index in range(before + 1, self.applied + 1):
            self.say("applied", index=index, value=value_of(self.log[index]))


run(Observed)
