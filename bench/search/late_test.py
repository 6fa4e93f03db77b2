"""Proves the bugs that need a late message. store_test.py runs these cases."""
import unittest

from held_out_test import Cluster
from machine import SNAPSHOT_ENTRIES
from state import Message


class Busy(Cluster):
    """The node n1 leads, and its client adds numbers to a set."""

    def __init__(self, bugs: set[str]) -> None:
        super().__init__(bugs)
        self.time_out("n1")
        self.settle()
        answers: list[Message] = []
        self.nodes["n1"].on_request({"f": "open"}, answers.append)
        self.settle()
        self.session, self.added = answers[0]["session"], 0

    def request(self) -> None:
        self.added += 1
        add = {"f": "add", "key": "k", "value": self.added, "id": str(self.added)}
        self.nodes["n1"].on_request({**add, "session": self.session, "number": self.added}, lambda _: None)

    def add(self, count: int, without: str = "") -> None:
        for _ in range(count):
            self.request()
            self.settle(without)

    def settle(self, without: str = "") -> None:
        while self.sent:
            receiver, message = self.sent.pop(0)
            if receiver != without:
                self.nodes[receiver].on_message(message)

    def hold(self, kind: str) -> Message:
        """Delivers messages until n3 is to get one of this kind, and returns that one instead."""
        while True:
            receiver, message = self.sent.pop(0)
            if (receiver, message["kind"]) == ("n3", kind):
                return message
            self.nodes[receiver].on_message(message)

    def lacks(self) -> set[int]:
        """Returns the elements that n3 lacks once it has heard of every commit."""
        self.add(1)
        self.nodes["n1"].tick(0.1)
        self.settle()
        return set(range(1, self.added + 1)) - set(self.nodes["n3"].machine.state.values["k"])


class LateMessageTest(unittest.TestCase):
    def deliver_late(self, bugs: set[str], kind: str, missed: int, meanwhile: int) -> Busy:
        cluster = Busy(bugs)
        cluster.add(missed, without="n3")
        cluster.request()
        message = cluster.hold(kind)
        cluster.add(meanwhile)
        self.assertEqual(cluster.bugs.damage, set(), "a lost message must not be enough")
        cluster.nodes["n3"].on_message(message)
        self.assertEqual(cluster.bugs.damage, bugs)
        return cluster

    def test_an_old_append_cuts_newer_entries(self) -> None:
        for bugs in set[str](), {"late-append"}:
            nodes = self.deliver_late(bugs, "append", missed=0, meanwhile=5).nodes
            self.assertEqual(nodes["n1"].storage.log.last - nodes["n3"].storage.log.last, 5 if bugs else 0)

    def test_an_append_from_before_a_snapshot_takes_the_place_of_a_new_entry(self) -> None:
        for bugs in set[str](), {"compacted-append"}:
            cluster = self.deliver_late(bugs, "append", missed=0, meanwhile=SNAPSHOT_ENTRIES + 5)
            self.assertEqual(len(cluster.lacks()), 1 if bugs else 0)

    def test_an_old_snapshot_undoes_newer_writes(self) -> None:
        for bugs in set[str](), {"late-snapshot"}:
            cluster = self.deliver_late(bugs, "chunk", missed=SNAPSHOT_ENTRIES + 5, meanwhile=20)
            self.assertEqual(bool(cluster.lacks()), bool(bugs))
