"""All durable state of a node: its term and vote, its snapshot and its log.

A snapshot is a file `state-INDEX`. It counts once the file `manifest` names its index.
"""
import json

from bugs import Bugs
from disk import Corrupt, Disk
from wal import Log

KEPT_ENTRIES = 50  # Compaction keeps at least this many, so that a short lag needs no snapshot.


def state_file(index: int) -> str:
    return f"state-{index:012}"


class Storage:
    def __init__(self, disk: Disk, bugs: Bugs) -> None:
        """Recovers from any crash, or raises `Corrupt`."""
        self.disk, self.bugs = disk, bugs
        self.term = self.snapshot_index = self.snapshot_term = 0
        self.vote: str | None = None
        self.snapshot = "{}"
        # A killed process may have renamed a file without a sync, and recovery acts on what it sees.
        disk.sync()
        self._load_term()
        self.log = Log(disk, bugs)
        received = False
        if disk.names("manifest"):
            self.snapshot_index, self.snapshot_term, received = json.loads(disk.read("manifest"))
        self._align_log(received)
        self._load_snapshot()

    def save_term(self, term: int, vote: str | None) -> None:
        self.term, self.vote = term, vote
        content = json.dumps([term, vote]).encode()
        if "term-in-place" in self.bugs and self.disk.names("term"):
            self.disk.create("term")
            self.disk.append("term", content)
            self.disk.sync("term")
        else:
            self.disk.replace("term", content)

    def take_snapshot(self, index: int, state: str) -> None:
        """Stores the state after entry `index` of the log, and compacts the log."""
        term = self.log.term_at(index)
        assert term is not None
        if "early-compaction" in self.bugs:
            self.log.compact(index - KEPT_ENTRIES)
        self._save_snapshot(index, term, state, received=False)
        self.log.compact(index - KEPT_ENTRIES)

    def install_snapshot(self, index: int, term: int, state: str) -> None:
        """Replaces the log with the leader's snapshot. Requires: the log lacks the snapshot's last entry."""
        self._save_snapshot(index, term, state, received=True)
        self.log.reset(index, term)

    def _save_snapshot(self, index: int, term: int, state: str, received: bool) -> None:
        files = [(state_file(index), state), ("manifest", json.dumps([index, term, received]))]
        for name, content in reversed(files) if "index-before-state" in self.bugs else files:
            self.disk.replace(name, content.encode())
        for name in self.disk.names("state-"):
            if name != state_file(index):
                self.disk.unlink(name)
        self.snapshot_index, self.snapshot_term, self.snapshot = index, term, state

    def _load_term(self) -> None:
        try:
            if self.disk.names("term"):
                self.term, self.vote = json.loads(self.disk.read("term"))
        except ValueError as error:
            self.bugs.record_damage("term-in-place")
            raise Corrupt("the file of the term is unreadable") from error

    def _align_log(self, received: bool) -> None:
        if self.log.base > self.snapshot_index:
            self.bugs.record_damage("early-compaction")
            raise Corrupt(f"entries {self.snapshot_index + 1} to {self.log.base} are missing")
        if self.log.firsts and self.log.term_at(self.snapshot_index) == self.snapshot_term:
            return
        if self.log.firsts and received and "unfinished-install" in self.bugs:
            self.bugs.record_damage("unfinished-install")
            raise Corrupt(f"the log lacks the snapshot's entry {self.snapshot_index}")
        self.log.reset(self.snapshot_index, self.snapshot_term)

    def _load_snapshot(self) -> None:
        wanted = state_file(self.snapshot_index)
        names = [name for name in self.disk.names("state-") if name <= wanted]
        if names:
            self.snapshot = self.disk.read(names[-1]).decode()
        if self.snapshot_index and wanted not in names:
            self.bugs.record_damage("index-before-state")
