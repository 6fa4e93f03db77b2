#!/usr/bin/env python3
"""n1 balances requests over servers of different speeds. Each server has one worker."""
import itertools
import random

from node import Body
from parts import SETTINGS, Part, now_ms, number


def of_each_server(name: str) -> dict[str, int]:
    return {f"n{i}": int(value) for i, value in enumerate(SETTINGS[name].split("/"), 2)}


class Weights(Part):
    def start(self) -> None:
        # A server's turns are spread evenly over the cycle.
        weights = of_each_server("weights").items()
        turns = sorted(((i + 0.5) / weight, server) for server, weight in weights for i in range(weight))
        self.turns = itertools.cycle(server for _, server in turns)
        self.open = dict.fromkeys(self.peers, 0)
        if self.name == "n1":
            self.at_random(number("rate"), self.request)

    def request(self) -> None:
        began, server = now_ms(), next(self.turns)
        if SETTINGS["rule"] == "fewest":
            server = min(self.peers, key=lambda peer: (self.open[peer], random.random()))
        self.open[server] += 1

        def end(_: Body) -> None:
            self.open[server] -= 1
            self.measure("latency", now_ms() - began)

        self.call(server, {"type": "get"}, end)

    def on_get(self, request: Body) -> None:
        mean = of_each_server("mean_work_ms")[self.name]
        self.work(random.expovariate(1 / mean), lambda: self.reply(request))


Weights().run()
