#!/usr/bin/env python3
"""n1 sends each request again and again, until it has an answer or times out. n2 serves every copy."""
import random

from node import Body
from parts import Part, now_ms, number


class Retries(Part):
    def start(self) -> None:
        if self.name == "n1":
            self.at_random(number("rate"), self.request)

    def request(self) -> None:
        deadline, ended = now_ms() + number("timeout_ms"), False

        def end(percent_served: int) -> None:
            nonlocal ended
            if not ended:
                self.measure("served", percent_served)
            ended = True

        def send() -> None:
            left = round(deadline - now_ms())
            if left <= 0:
                end(0)
            if not ended:
                self.call("n2", {"type": "get"}, lambda _: end(100))
                self.after(min(number("interval_ms"), left), send)

        send()

    def on_get(self, request: Body) -> None:
        self.work(random.expovariate(1 / number("mean_work_ms")), lambda: self.reply(request))


Retries().run()
