#!/usr/bin/env python3
"""Chain replication. Writes enter at the head, and the tail answers reads. The chain is never repaired."""
from typing import Any

from node import Body, Node

UNAVAILABLE, MISSING, MISMATCH = 11, 20, 22


class Chain(Node):
    def start(self) -> None:
        chain = sorted([self.name, *self.peers])
        self.head, self.tail = chain[0], chain[-1]
        self.next = chain[min(chain.index(self.name) + 1, len(chain) - 1)]
        self.log: list[list[Any]] = self.disk.get("log", [])  # of keys and values
        self.waiting: list[tuple[int, Body, Body]] = []  # the log's length, a request, and its answer
        self.every(0.5, self.pass_on)

    def answers_reads(self) -> bool:
        return self.name == self.tail

    def on_read(self, request: Body) -> None:
        values = dict(self.log)
        if not self.answers_reads():
            self.reply(request, type="error", code=UNAVAILABLE, text="ask the tail")
        elif request["key"] in values:
            self.reply(request, value=values[request["key"]])
        else:
            self.reply(request, type="error", code=MISSING)

    def on_write(self, request: Body) -> None:
        if self.name != self.head:
            self.reply(request, type="error", code=UNAVAILABLE, text="ask the head")
            return
        value, answer = dict(self.log).get(request["key"]), {}
        if request["type"] == "cas" and value != request["from"]:
            # This answer shows the head's value, so it too must wait for the tail.
            answer = {"type": "error", "code": MISSING if value is None else MISMATCH}
        else:
            self.store([*self.log, [request["key"], request.get("to", request.get("value"))]])
        self.waiting.append((len(self.log), request, answer))
        self.pass_on()

    on_cas = on_write

    def store(self, log: list[list[Any]]) -> None:
        self.log = log
        self.write("log", log)
        self.sync()

    def pass_on(self) -> None:
        if self.name == self.tail:
            self.send(self.head, {"type": "committed", "length": len(self.log)})
        else:
            self.send(self.next, {"type": "log", "log": self.log})

    def on_log(self, message: Body) -> None:
        if len(message["log"]) > len(self.log):
            self.store(message["log"])
        self.pass_on()

    def on_committed(self, message: Body) -> None:
        while self.waiting and self.waiting[0][0] <= message["length"]:
            _, request, answer = self.waiting.pop(0)
            self.reply(request, **answer)


if __name__ == "__main__":
    Chain().run()
