"""What a node does during a term that it leads: replicate entries and snapshots, and confirm reads."""
from collections.abc import Callable
from dataclasses import dataclass

from machine import Machine, Message

BATCH_ENTRIES = 20
CHUNK_BYTES = 1000
HEARTBEAT_S = 0.05
QUORUM_TIMEOUT_S = 0.5


@dataclass
class Peer:
    sent: int  # The last index that was sent.
    match: int = 0  # The last index that the peer has stored. It only grows.
    offset: int = 0  # The bytes of the snapshot that the peer has.
    round: int = 0  # The latest round that counts as acknowledged.
    echoed_round: int = 0  # The latest round that the peer has echoed.
    silence_s: float = 0


class Leader:
    def __init__(self, machine: Machine, peers: list[str], send: Callable[[str, Message], None]) -> None:
        self.machine, self.storage, self.log, self.send = machine, machine.storage, machine.storage.log, send
        self.peers = {name: Peer(self.log.last) for name in peers}
        self.first = self.log.last + 1  # The first index of this term.
        self.round = self.granted_round = 0  # Each read starts a round of heartbeats.
        self.reads: list[tuple[int, int, Callable[[int], None]]] = []  # The round, the index and the reader.
        self.idle_s = 0.0
        self.propose(None)

    def propose(self, command: list[object] | None) -> None:
        self.log.append([[self.storage.term, command]])
        self._broadcast()

    def confirm(self, grant: Callable[[int], None]) -> None:
        """Calls `grant` with an index that is safe to read at (Ongaro's dissertation, section 6.4)."""
        self.round += 1
        self.reads.append((self.round, max(self.machine.applied, self.first), grant))
        self._broadcast()

    def tick(self, elapsed_s: float) -> bool:
        """Returns whether a majority still answers."""
        self.idle_s += elapsed_s
        if self.idle_s >= HEARTBEAT_S:
            self._broadcast()
        for peer in self.peers.values():
            peer.silence_s += elapsed_s
        return bool(self._majority(lambda peer: peer.silence_s < QUORUM_TIMEOUT_S))

    def has_unconfirmed_grant(self) -> bool:
        return self.granted_round > self._majority(lambda peer: peer.echoed_round)

    def on_ack(self, message: Message) -> None:
        name, peer = message["from"], self.peers[message["from"]]
        peer.silence_s = 0
        peer.echoed_round = max(peer.echoed_round, message["round"])
        peer.round = self.round if "stale-ack" in self.storage.bugs else peer.echoed_round
        if "match" in message:
            peer.match = max(peer.match, message["match"])
            peer.sent = max(peer.sent, peer.match)
            self._commit()
            if peer.sent < self.log.last:
                self._replicate(name)
        elif "retry_after" in message:
            peer.sent = max(peer.match, min(peer.sent, message["retry_after"]))
            self._replicate(name)
        elif message["offset"] != peer.offset:
            peer.offset = message["offset"]
            self._replicate(name)
        while self.reads and self.reads[0][0] <= self._majority(lambda peer: peer.round):
            self.granted_round, index, grant = self.reads.pop(0)
            grant(index)

    def _majority(self, measure: Callable[[Peer], int]) -> int:
        """The highest value that enough peers have reached to form a majority with the leader."""
        return sorted(map(measure, self.peers.values()))[len(self.peers) // 2]

    def _commit(self) -> None:
        index = self._majority(lambda peer: peer.match)
        # Raft 5.4.2: only entries of the current term are committed by counting.
        if index >= self.first:
            self.machine.advance(index)

    def _broadcast(self) -> None:
        self.idle_s = 0
        for name in self.peers:
            self._replicate(name)

    def _replicate(self, name: str) -> None:
        peer, storage = self.peers[name], self.storage
        if peer.sent < self.log.base:
            self.send(name, {"kind": "chunk", "round": self.round, "offset": peer.offset,
                             "snapshot": [storage.snapshot_index, storage.snapshot_term],
                             "size": len(storage.snapshot),
                             "text": storage.snapshot[peer.offset:peer.offset + CHUNK_BYTES]})
            return
        entries = self.log.after(peer.sent, BATCH_ENTRIES)
        self.send(name, {"kind": "append", "round": self.round, "entries": entries, "match": peer.match,
                         "after": [peer.sent, self.log.term_at(peer.sent)], "commit": self.machine.applied})
        peer.sent += len(entries)
