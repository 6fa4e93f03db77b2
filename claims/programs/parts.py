"""What the programs of the claims share: their settings, random arrivals, and a server with a queue."""
import random
import sys
import time
from collections import deque
from typing import Callable

from node import Node

SETTINGS = dict(argument.split("=", 1) for argument in sys.argv[1:])


def number(name: str) -> float:
    return float(SETTINGS[name])


def now_ms() -> float:
    return time.monotonic() * 1000


class Part(Node):
    """A node with one worker, which takes its jobs in order."""

    def __init__(self) -> None:
        super().__init__()
        self.jobs: deque[tuple[float, Callable[[], None]]] = deque()
        self.alarms = 0

    def after(self, ms: float, action: Callable[[], None]) -> None:
        self.alarms += 1
        self.set_timer(f"alarm {self.alarms}", ms / 1000, action)

    def at_random(self, per_second: float, action: Callable[[], None]) -> None:
        def arrive() -> None:
            self.at_random(per_second, action)
            action()

        self.after(random.expovariate(per_second) * 1000, arrive)

    def work(self, ms: float, then: Callable[[], None]) -> None:
        self.jobs.append((ms, then))
        if len(self.jobs) == 1:
            self.after(ms, self._finish)

    def _finish(self) -> None:
        _, then = self.jobs.popleft()
        if self.jobs:
            self.after(self.jobs[0][0], self._finish)
        then()
