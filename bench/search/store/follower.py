"""What a node does with the entries and snapshots of a leader. Each method returns the acknowledgement."""
from disk import Corrupt
from machine import Machine
from state import Message, State


class Follower:
    def __init__(self, machine: Machine) -> None:
        self.machine, self.storage, self.log = machine, machine.storage, machine.storage.log
        self.bugs = machine.bugs
        self.transfer = (0, 0)  # The leader's term, and the index of the snapshot in `received`.
        self.received = ""

    def on_append(self, message: Message) -> Message:
        (index, term), entries = message["after"], message["entries"]
        if message["match"] > self.log.last:
            raise Corrupt(f"entry {message['match']} was acknowledged, but the log ends at {self.log.last}")
        if index < self.log.base:
            if entries and "compacted-append" in self.bugs:
                self.bugs.record_damage("compacted-append")
                self.log.append(entries)
            return {"match": self.machine.applied}
        if self.log.term_at(index) != term:
            return {"retry_after": self.log.last if index > self.log.last else self.machine.applied}
        match = index + len(entries)
        # Raft 5.3: only a conflict may cut the log, because the message may be an old one.
        while entries and self.log.term_at(index + 1) == entries[0][0]:
            index, entries = index + 1, entries[1:]
        if entries and index < self.log.last:
            if index < self.machine.applied:
                raise Corrupt(f"entry {index + 1} was applied, but the leader has another one")
            self.log.truncate(index)
        elif "late-append" in self.bugs and message["entries"] and match < self.log.last:
            self.bugs.record_damage("late-append")
            self.log.truncate(match)
        self.log.append(entries)
        self.machine.advance(min(message["commit"], match))
        return {"match": match}

    def on_chunk(self, message: Message) -> Message:
        index, term = message["snapshot"]
        is_old = "late-snapshot" in self.bugs and index < self.machine.applied
        if not is_old and (index <= self.machine.applied or self.log.term_at(index) == term):
            return {"match": index}
        if self.transfer != (message["term"], index):
            self.transfer, self.received = (message["term"], index), ""
        if message["offset"] == len(self.received):
            self.received += message["text"]
        if len(self.received) < message["size"]:
            return {"offset": len(self.received)}
        if is_old:
            self.bugs.record_damage("late-snapshot")
            self.machine.state = State(self.storage, self.received)
            return {"match": index}
        self.storage.install_snapshot(index, term, self.received)
        self.machine.restore()
        return {"match": index}
