#!/usr/bin/env python3
"""Each node works on requests of its own, and tells the others of each. Every message costs its receiver."""
from collections import Counter

from node import Body
from parts import SETTINGS, Part, number


class Scalability(Part):
    def start(self) -> None:
        self.confirmations: Counter[int] = Counter()
        self.requests = 0
        for _ in range(int(number("open_per_node"))):
            self.work(number("work_ms"), self.announce)

    def announce(self) -> None:
        self.requests += 1
        for peer in self.peers:
            self.send(peer, {"type": "announce", "request": self.requests})
        if not self.peers:
            self.complete()

    def on_announce(self, message: Body) -> None:
        def confirm() -> None:
            for peer in self.peers if SETTINGS["confirms_to"] == "all" else [message["src"]]:
                self.send(peer, {"type": "confirm", "owner": message["src"], "request": message["request"]})

        self.work(number("message_ms"), confirm)

    def on_confirm(self, message: Body) -> None:
        def count() -> None:
            if message["owner"] == self.name:
                self.confirmations[message["request"]] += 1
                if self.confirmations[message["request"]] == len(self.peers):
                    self.complete()

        self.work(number("message_ms"), count)

    def complete(self) -> None:
        self.measure("completed", 1)
        self.work(number("work_ms"), self.announce)


Scalability().run()
