"""A register store on Raft, whose members change one at a time. Sections are those of Ongaro's thesis.

Usage: server.py HOST DATA FIRST_MEMBERS new|joins BUG

Peers and clients send JSON in UDP datagrams. Reads go through the log, so they are linearizable.
A member's identity is HOST/TOKEN. A node that joins draws a new token, because a node that was wiped must not
vote in place of its former self.
"""
import json
import os
import random
import select
import socket
import sys
import time
from typing import Any

PORT = 7400
HEARTBEAT_S = 0.1
ELECTION_TIMEOUT_S_MIN = 0.4
BATCH_MAX = 100

Json = dict[str, Any]
Address = tuple[str, int]


def host_of(identity: str) -> str:
    return identity.split("/")[0]


class Disk:
    """The state that survives a crash. Each change is one line of a file, so it is whole or absent."""

    def __init__(self, folder: str) -> None:
        self.identity = ""
        self.term = 0
        self.vote: str | None = None
        self.log: list[Json] = [{"term": 0}]
        # These are the indexes of the entries that name the members, in rising order.
        self.changes: list[int] = []
        self.file = open(os.path.join(folder, "log"), "ab+")
        self.file.seek(0)
        whole_lines = [line for line in self.file if line.endswith(b"\n")]
        self.file.truncate(sum(map(len, whole_lines)))
        for line in whole_lines:
            self.identity, self.term, self.vote, start, entries = json.loads(line)
            self.splice(start, entries)
        # A killed process may have left lines that it never synced.
        os.fsync(self.file.fileno())
        descriptor = os.open(folder, os.O_RDONLY)
        os.fsync(descriptor)
        os.close(descriptor)

    @property
    def last(self) -> int:
        return len(self.log) - 1

    def splice(self, start: int, entries: list[Json]) -> None:
        self.log[start:] = entries
        self.changes = [index for index in self.changes if index < start]
        self.changes += [index for index, entry in enumerate(entries, start) if "members" in entry]

    def save(self, start: int, entries: list[Json]) -> None:
        """Replaces the log from `start` on, and makes that durable together with the term and the vote."""
        self.splice(start, entries)
        self.file.write(json.dumps([self.identity, self.term, self.vote, start, entries]).encode() + b"\n")
        self.file.flush()
        os.fsync(self.file.fileno())

    def save_vote(self, term: int, vote: str | None) -> None:
        self.term, self.vote = term, vote
        self.save(self.last + 1, [])

    def members(self, changes_back: int = 0) -> list[str]:
        """Section 4.1: a change counts as soon as it is in the log."""
        if changes_back >= len(self.changes):
            return []
        return self.log[self.changes[-1 - changes_back]]["members"]


class Node:
    def __init__(self, disk: Disk, bug: str) -> None:
        self.disk = disk
        self.me = disk.identity
        self.bug = bug
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.bind((host_of(self.me), PORT))
        self.socket.setblocking(False)
        self.role = "follower"
        self.leader: str | None = None
        self.heard_at = float("-inf")
        self.committed = 0
        self.registers: Json = {}
        self.votes: set[str] = set()
        self.next: dict[str, int] = {}
        self.matched: dict[str, int] = {}
        self.waiting: dict[int, tuple[Json, Address]] = {}
        self.has_retired = False
        self.restart_timer()

    def run(self) -> None:
        while True:
            if select.select([self.socket], [], [], max(0, self.due - time.monotonic()))[0]:
                data, sender = self.socket.recvfrom(65536)
                message = json.loads(data)
                if "f" in message:
                    self.on_request(message, sender)
                elif message["to"] == self.me:
                    self.on_peer(message)
            if time.monotonic() >= self.due:
                self.on_timer()

    def note(self, text: str) -> None:
        print(f"{time.time():.3f} term {self.disk.term}: {text}", flush=True)

    def transmit(self, message: Json, address: Address) -> None:
        try:
            self.socket.sendto(json.dumps(message).encode(), address)
        except OSError:
            pass  # Ignored: any datagram may be lost.

    def send(self, peer: str, kind: str, **fields: Any) -> None:
        self.transmit({"kind": kind, "from": self.me, "to": peer, "term": self.disk.term, **fields},
                      (host_of(peer), PORT))

    def peers(self) -> list[str]:
        return [member for member in self.disk.members() if member != self.me]

    def is_quorum(self, nodes: set[str]) -> bool:
        return 2 * len(nodes.intersection(self.disk.members())) > len(self.disk.members())

    # Elections

    def restart_timer(self) -> None:
        self.due = time.monotonic() + ELECTION_TIMEOUT_S_MIN * random.uniform(1, 2)

    def on_timer(self) -> None:
        if self.role == "leader":
            self.broadcast()
            return
        self.leader = None
        self.restart_timer()
        if self.may_campaign():
            self.campaign()

    def may_campaign(self) -> bool:
        if self.me in self.disk.members():
            return True
        if self.bug == "early-retirement":
            return False
        # Section 4.2.2: until its removal commits, this node may have the only log that can win.
        return self.me in self.disk.members(changes_back=1) and self.disk.changes[-1] > self.committed

    def campaign(self) -> None:
        self.disk.save_vote(self.disk.term + 1, self.me)
        self.role, self.votes = "candidate", set()
        for peer in self.peers():
            self.send(peer, "campaign", last=[self.disk.log[-1]["term"], self.disk.last])
        self.count_vote(self.me)

    def on_campaign(self, message: Json) -> None:
        is_current = message["last"] >= [self.disk.log[-1]["term"], self.disk.last]
        if is_current and self.disk.vote in (None, message["from"]):
            self.disk.save_vote(self.disk.term, message["from"])
            self.restart_timer()
            self.send(message["from"], "vote")

    def count_vote(self, voter: str) -> None:
        self.votes.add(voter)
        if self.role == "candidate" and self.is_quorum(self.votes):
            self.role, self.leader, self.next, self.matched = "leader", self.me, {}, {}
            self.note(f"leads {self.disk.members()}")
            self.propose({})

    def step_down(self) -> None:
        if self.role == "leader":
            self.note("steps down")
            self.restart_timer()
        self.role, self.leader, self.waiting = "follower", None, {}

    def on_peer(self, message: Json) -> None:
        kind = message["kind"]
        has_leader = self.role == "leader" or time.monotonic() < self.heard_at + ELECTION_TIMEOUT_S_MIN
        # Section 4.2.3: a removed node campaigns for ever, and must not depose a working leader.
        if kind == "campaign" and has_leader:
            return
        if message["term"] > self.disk.term:
            self.disk.save_vote(message["term"], None)
            self.step_down()
        if message["term"] < self.disk.term:
            if kind == "append":
                self.send(message["from"], "newer-term")
        elif kind == "campaign":
            self.on_campaign(message)
        elif kind == "vote":
            self.count_vote(message["from"])
        elif kind == "append":
            self.on_append(message)
        elif kind == "ack" and self.role == "leader":
            self.on_ack(message)

    # Replication

    def propose(self, entry: Json) -> None:
        self.disk.save(self.disk.last + 1, [{"term": self.disk.term, **entry}])
        self.broadcast()
        self.count_copies()

    def broadcast(self) -> None:
        self.due = time.monotonic() + HEARTBEAT_S
        for peer in self.peers():
            self.replicate(peer)

    def replicate(self, peer: str) -> None:
        start = min(self.next.get(peer, self.disk.last), self.disk.last + 1)
        entries = self.disk.log[start:start + BATCH_MAX]
        self.next[peer] = start + len(entries)
        self.send(peer, "append", start=start, term_before=self.disk.log[start - 1]["term"], entries=entries,
                  committed=self.committed)

    def on_append(self, message: Json) -> None:
        self.step_down()
        self.leader, self.heard_at = message["from"], time.monotonic()
        self.restart_timer()
        start, entries, log = message["start"], message["entries"], self.disk.log
        if start > len(log) or log[start - 1]["term"] != message["term_before"]:
            index = self.disk.last if start > len(log) else max(0, start - 1 - BATCH_MAX)
            self.send(message["from"], "ack", matches=False, index=index)
            return
        for index, entry in enumerate(entries, start):
            # A late datagram must not cut off entries that agree with the leader's.
            if index == len(log) or log[index]["term"] != entry["term"]:
                self.disk.save(index, entries[index - start:])
                break
        end = start + len(entries) - 1
        self.commit(min(message["committed"], end))
        self.send(message["from"], "ack", matches=True, index=end)

    def on_ack(self, message: Json) -> None:
        peer = message["from"]
        if message["matches"]:
            self.matched[peer] = max(self.matched.get(peer, 0), message["index"])
        else:
            self.next[peer] = message["index"] + 1
        if self.next[peer] <= self.disk.last:
            self.replicate(peer)
        self.count_copies()

    def count_copies(self) -> None:
        copies = {**self.matched, self.me: self.disk.last}
        for index in set(copies.values()):
            # Section 3.6.2: only entries of the current term are committed by counting.
            if self.disk.log[index]["term"] == self.disk.term:
                if self.is_quorum({node for node in copies if copies[node] >= index}):
                    self.commit(index)
        if self.me not in self.disk.members() and self.committed >= self.disk.changes[-1]:
            self.step_down()
            self.has_retired = True

    def commit(self, index: int) -> None:
        while self.committed < index:
            self.committed += 1
            entry = self.disk.log[self.committed]
            answer = self.apply(*entry["op"]) if "op" in entry else {}
            if self.committed in self.waiting:
                self.answer(*self.waiting.pop(self.committed), answer)

    def apply(self, f: str, key: str, value: Any) -> Json:
        if f == "read":
            return {"type": "ok", "value": self.registers.get(key)}
        if f == "cas" and self.registers.get(key) != value[0]:
            return {"type": "fail", "error": "mismatch"}
        self.registers[key] = value[1] if f == "cas" else value
        return {"type": "ok"}

    # Requests

    def answer(self, request: Json, client: Address, answer: Json) -> None:
        self.transmit({"nonce": request["nonce"], **answer}, client)

    def on_request(self, request: Json, client: Address) -> None:
        f = request["f"]
        if f == "status":
            self.answer(request, client, self.status())
        elif f == "read" and self.has_retired and self.bug == "lingering-leader":
            self.answer(request, client, self.apply(f, request["key"], None))
        elif self.role != "leader":
            hint = self.leader and host_of(self.leader)
            self.answer(request, client, {"type": "fail", "error": "not_leader", "leader": hint})
        elif f in ("add", "remove"):
            refusal = self.change_members(f, request["value"])
            self.answer(request, client, {"type": "fail", "error": refusal} if refusal else {"type": "ok"})
        else:
            self.waiting[self.disk.last + 1] = request, client
            self.propose({"op": [f, request["key"], request["value"]]})

    def status(self) -> Json:
        # A node that is still catching up has only seen the members of the past.
        has_joined = any(self.me in self.disk.log[index]["members"] for index in self.disk.changes)
        return {"type": "ok", "value": self.disk.term if self.role == "leader" else None, "identity": self.me,
                "members": [host_of(member) for member in self.disk.members()] if has_joined else None}

    def change_members(self, f: str, node: str) -> str | None:
        """Adds an identity or removes a host, and does not wait for the commit. Returns why it refuses."""
        others = [member for member in self.disk.members() if host_of(member) != host_of(node)]
        members = sorted(others + [node] if f == "add" else others)
        if members == self.disk.members():
            return None
        if not members or len(members) == len(self.disk.members()):
            return "that would remove the last member, or replace one in a single step"
        # Without this, the changes of two leaders could each find a quorum that the other does not meet.
        if self.disk.log[self.committed]["term"] != self.disk.term:
            return "the leader has not yet committed an entry"
        if self.has_open_change():
            return "the last change is not yet committed"
        self.note(f"proposes {members}")
        self.propose({"members": members})
        return None

    def has_open_change(self) -> bool:
        if self.bug == "hasty-removal" and len(self.disk.members()) < len(self.disk.members(changes_back=1)):
            return False
        return self.disk.changes[-1] > self.committed


def main(host: str, folder: str, first_members: str, state: str, bug: str) -> None:
    disk = Disk(folder)
    if not disk.identity and state == "new":
        disk.identity = host + "/first"
        disk.save(1, [{"term": 0, "members": sorted(each + "/first" for each in first_members.split(","))}])
    elif not disk.identity:
        disk.identity = f"{host}/{os.urandom(4).hex()}"
        disk.save(1, [])
    Node(disk, bug).run()


if __name__ == "__main__":
    main(*sys.argv[1:])
