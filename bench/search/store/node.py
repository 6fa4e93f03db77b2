"""One Raft node: elections, and the dispatch of messages and client requests. It has no sockets or clock."""
import random
from collections.abc import Callable

from follower import Follower
from leader import Leader
from machine import Machine, Message, Reply
from storage import Storage

ELECTION_TIMEOUT_S = (0.3, 0.5)


class Node:
    def __init__(self, name: str, peers: list[str], storage: Storage,
                 transmit: Callable[[str, Message], None]) -> None:
        self.name, self.peers, self.storage, self.transmit = name, peers, storage, transmit
        self.machine = Machine(storage)
        self.follower = Follower(self.machine)
        self.leader: Leader | None = None  # Set while this node leads.
        self.leader_name: str | None = None
        self.votes: set[str] = set()  # Empty unless this node is a candidate.
        self.reads: dict[int, tuple[str, Reply]] = {}  # The reads that wait for an index from the leader.
        self._restart_timer()

    def tick(self, elapsed_s: float) -> None:
        if self.leader:
            if not self.leader.tick(elapsed_s):
                self._forget_leader()
            return
        self.timer_s -= elapsed_s
        if self.timer_s <= 0:
            self._campaign()

    def on_request(self, request: Message, reply: Reply) -> None:
        f, key = request["f"], request.get("key", "")
        if f == "status":
            role = "leader" if self.leader else "candidate" if self.votes else "follower"
            term = self.storage.term
            reply({"type": "ok", "value": term if self.leader else None, "role": role, "term": term})
        elif f not in ("read", "write", "cas", "add"):
            reply({"type": "fail", "error": "unsupported"})
        elif self.leader and f == "read":
            self.leader.confirm(lambda index: self.machine.read(index, key, reply))
        elif self.leader:
            self.machine.writers[self.storage.log.last + 1] = (self.storage.term, reply)
            self.leader.propose([f, key, request["value"]])
        elif self.leader_name and f == "read":
            # A counter would start again after a crash, and match an old grant.
            ticket = random.getrandbits(63)
            self.reads[ticket] = (key, reply)
            self._send(self.leader_name, {"kind": "read", "ticket": ticket})
        else:
            reply({"type": "fail", "error": "not_leader", "leader": self.leader_name})

    def on_message(self, message: Message) -> None:
        kind, sender = message["kind"], message["from"]
        if message["term"] > self.storage.term:
            if self.leader and self.leader.has_unconfirmed_grant():
                self.storage.bugs.record_damage("stale-ack")
            self._forget_leader(keep_writers=kind == "append" and "stale-waiter" in self.storage.bugs)
            self.storage.save_term(message["term"], None)
        if message["term"] < self.storage.term:
            self._send(sender, {"kind": "term"})
        elif kind in ("append", "chunk"):
            self._follow(message)
        elif kind == "candidacy":
            self._consider(sender, message["last"])
        elif kind == "vote" and self.votes:
            self._count_vote(sender)
        elif kind == "ack" and self.leader:
            self.leader.on_ack(message)
        elif kind == "read" and self.leader:
            grant = {"kind": "grant", "ticket": message["ticket"]}
            self.leader.confirm(lambda index: self._send(sender, {**grant, "index": index}))
        elif kind == "grant" and message["ticket"] in self.reads:
            self.machine.read(message["index"], *self.reads.pop(message["ticket"]))

    def _follow(self, message: Message) -> None:
        self.leader_name, self.votes = message["from"], set()
        self._restart_timer()
        handle = self.follower.on_append if message["kind"] == "append" else self.follower.on_chunk
        self._send(message["from"], {"kind": "ack", "round": message["round"], **handle(message)})

    def _campaign(self) -> None:
        self._forget_leader()
        self._restart_timer()
        self.storage.save_term(self.storage.term + 1, self.name)
        self.votes = {self.name}
        for peer in self.peers:
            self._send(peer, {"kind": "candidacy", "last": self._last_entry()})

    def _consider(self, candidate: str, last: list[int]) -> None:
        # Raft 5.4.1: the candidate's log must be at least as recent as the voter's.
        if self.storage.vote in (None, candidate) and last >= self._last_entry():
            self.storage.save_term(self.storage.term, candidate)
            self._restart_timer()
            self._send(candidate, {"kind": "vote"})

    def _count_vote(self, voter: str) -> None:
        self.votes.add(voter)
        if 2 * len(self.votes) > len(self.peers) + 1:
            self.votes = set()
            self._restart_timer()
            self.leader = Leader(self.machine, self.peers, self._send)

    def _forget_leader(self, keep_writers: bool = False) -> None:
        self.leader, self.leader_name, self.votes = None, None, set()
        if not keep_writers:
            self.machine.release_writers()
        while self.reads:
            self.reads.popitem()[1][1]({"type": "fail", "error": "not_leader"})

    def _last_entry(self) -> list[int]:
        log = self.storage.log
        return [log.term_at(log.last) or 0, log.last]

    def _restart_timer(self) -> None:
        self.timer_s = random.uniform(*ELECTION_TIMEOUT_S)

    def _send(self, peer: str, message: Message) -> None:
        self.transmit(peer, {**message, "from": self.name, "term": self.storage.term})
