#!/usr/bin/env python3
"""n2 sets its clock by n1's, with NTP's offset and its filter: of the last samples, the quickest counts."""
import random

from node import Body
from parts import Part, now_ms, number


class Ntp(Part):
    def start(self) -> None:
        self.first_error = random.uniform(-1000, 1000)
        self.samples: list[tuple[float, float]] = []  # the round trip, and the offset
        if self.name == "n2":
            self.every(number("poll_s"), self.poll)

    def clock(self) -> float:
        return now_ms() * (1 + number("drift_ppm") / 1e6) + self.first_error

    def poll(self) -> None:
        sent = self.clock()

        def take(answer: Body) -> None:
            received = self.clock()
            self.samples.append((received - sent, answer["time"] - (sent + received) / 2))
            _, offset = min(self.samples[-int(number("samples")):])
            self.measure("error", abs(received + offset - now_ms()))

        self.call("n1", {"type": "time"}, take)

    def on_time(self, request: Body) -> None:
        self.reply(request, time=now_ms())


Ntp().run()
