#!/usr/bin/env python3
"""Consensus with a rotating coordinator. A node that suspects the coordinator goes to the next round."""
from node import Body
from parts import Part, number


class Detector(Part):
    def start(self) -> None:
        self.nodes = sorted([self.name, *self.peers])
        self.round, self.value, self.accepted_in = -1, self.name, -1
        self.estimates: list[tuple[int, str]] = []
        self.accepts, self.decided = 0, False
        self.patience = number("timeout_ms")
        self.after(number("begin_ms"), self.begin)
        self.after(number("end_ms"), lambda: self.measure("decided", 100 * self.decided))

    def begin(self) -> None:
        self.enter(0)

    def tell(self, nodes: list[str], kind: str, **members: object) -> None:
        for node in nodes:
            self.send(node, {"type": kind, "round": self.round, **members})

    def enter(self, round_: int) -> bool:
        """Whether the node is in that round afterwards."""
        if round_ > self.round and not self.decided:
            self.round, self.estimates, self.accepts = round_, [], 0
            coordinator = self.nodes[round_ % len(self.nodes)]
            self.tell([coordinator], "estimate", value=self.value, accepted_in=self.accepted_in)
            self.set_timer("suspect", self.patience / 1000, self.suspect)
        return round_ == self.round

    def suspect(self) -> None:
        self.patience *= number("growth")
        self.enter(self.round + 1)

    def on_estimate(self, message: Body) -> None:
        if self.enter(message["round"]):
            self.estimates.append((message["accepted_in"], message["value"]))
            if len(self.estimates) == len(self.nodes) // 2 + 1:
                self.tell(self.nodes, "propose", value=max(self.estimates)[1])

    def on_propose(self, message: Body) -> None:
        if self.enter(message["round"]):
            self.value, self.accepted_in = message["value"], self.round
            self.tell([message["src"]], "accept", value=self.value)

    def on_accept(self, message: Body) -> None:
        if message["round"] == self.round:
            self.accepts += 1
            if self.accepts == len(self.nodes) // 2 + 1:
                self.tell(self.nodes, "decide", value=message["value"])

    def on_decide(self, message: Body) -> None:
        assert not self.decided or self.decision == message["value"], "two decisions"
        self.decided = True
        self.decision: str = message["value"]


Detector().run()
