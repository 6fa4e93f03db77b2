#!/usr/bin/env python3
"""Each node sends its writes to all. The receiver asks both clocks if one is concurrent with its own last."""
from node import Body
from parts import Part, number


class Causes(Part):
    def start(self) -> None:
        self.lamport = 0
        self.vector = dict.fromkeys([self.name, *self.peers], 0)
        self.past: set[str] = set()  # the truth: every write that has influenced this node
        self.last: Body = {}
        self.at_random(number("writes_per_second"), self.put)

    def put(self) -> None:
        self.lamport += 1
        self.vector[self.name] += 1
        name = f"{self.name}-{self.vector[self.name]}"
        self.past.add(name)
        self.last = {"type": "put", "name": name, "lamport": self.lamport, "vector": dict(self.vector),
                     "past": sorted(self.past)}
        for peer in self.peers:
            self.send(peer, self.last)

    def on_put(self, other: Body) -> None:
        if self.last:
            self.judge(self.last, other)
        self.lamport = max(self.lamport, other["lamport"])
        self.vector = {node: max(count, other["vector"][node]) for node, count in self.vector.items()}
        self.past.update(other["past"])

    def judge(self, own: Body, other: Body) -> None:
        concurrent = own["name"] not in other["past"] and other["name"] not in own["past"]
        leads = [own["vector"][node] - other["vector"][node] for node in self.vector]
        self.measure("vector_wrong", 100 * (concurrent != (min(leads) < 0 < max(leads))))
        # Equal timestamps are the only proof of concurrency that Lamport's clock has.
        self.measure("lamport_wrong", 100 * (concurrent != (own["lamport"] == other["lamport"])))


Causes().run()
