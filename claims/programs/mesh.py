#!/usr/bin/env python3
"""The nodes host services that call each other at random. One fails, and so do all that need it."""
import random

from node import Body
from parts import Part, number


class Mesh(Part):
    def start(self) -> None:
        self.nodes = sorted([self.name, *self.peers])
        self.down: set[int] = set()
        if self.name == "n1":
            self.after(100, lambda: self.on_fail({"service": 0}))

    def on_fail(self, message: Body) -> None:
        if message["service"] in self.down:
            return
        self.down.add(message["service"])
        services = int(number("services"))
        self.measure("down", 100 / services)
        # A service fails at most once, so its callers can be drawn now.
        for caller in range(services):
            calls = caller != message["service"] and random.random() < number("calls") / (services - 1)
            if calls and random.random() >= number("share_with_fallback"):
                self.send(self.nodes[caller % len(self.nodes)], {"type": "fail", "service": caller})


Mesh().run()
