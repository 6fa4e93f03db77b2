#!/usr/bin/env python3
"""n1 has two routes. n2 is fast, but has one worker. n3 is slow, but never has a queue."""
import random

from node import Body
from parts import SETTINGS, Part, now_ms, number


class Selfish(Part):
    def start(self) -> None:
        self.open = {"n2": 0, "n3": 0}
        if self.name == "n1":
            self.at_random(number("rate"), self.request)

    def takes_fast_route(self) -> bool:
        if SETTINGS["queue_max"] == "selfish":
            return (self.open["n2"] + 1) * number("mean_fast_ms") < number("slow_ms")
        return self.open["n2"] < number("queue_max")

    def request(self) -> None:
        began, server = now_ms(), "n2" if self.takes_fast_route() else "n3"
        self.open[server] += 1

        def end(_: Body) -> None:
            self.open[server] -= 1
            self.measure("latency", now_ms() - began)

        self.call(server, {"type": "get"}, end)

    def on_get(self, request: Body) -> None:
        if self.name == "n2":
            self.work(random.expovariate(1 / number("mean_fast_ms")), lambda: self.reply(request))
        else:
            self.after(number("slow_ms"), lambda: self.reply(request))


Selfish().run()
