"""Suspects its peer after a silence of as many seconds as its argument says. It needs lessons/node.py."""
import sys

from node import Body, Node  # type: ignore[attr-defined]


class Detector(Node):
    def start(self) -> None:
        self.every(0.1, lambda: self.send(self.peers[0], {"type": "beat"}))

    def on_beat(self, message: Body) -> None:
        self.measure("suspected", 0)  # Without any value, a run would count as not measured.
        self.set_timer("silence", float(sys.argv[1]), lambda: self.measure("suspected", 1))


Detector().run()
