import copy
from typing import Any

from log import Log
from node import Body
from retries import Retries

APPLIED_ENTRIES_MAX = 4


class Snapshots(Retries):
    log: Any

    def start(self) -> None:
        self._snapshot: Body = {"values": [], "sessions": {}}
        super().start()
        if isinstance(self.log, list):
            self.log = Log(0, self.log)

    def persistent_state(self) -> Body:
        # One value, so that no crash can part the snapshot from its log.
        return super().persistent_state() | {"log": self.log.entries, "start": self.log.start,
                                             "snapshot": self._snapshot}

    def restore(self, state: Body) -> None:
        super().restore(state)
        self.log = Log(state["start"], state["log"])
        self.load_snapshot(state["snapshot"])

    def version(self) -> object:
        return super().version(), getattr(self.log, "start", 0)

    def debug_state(self) -> Any:
        return super().debug_state() | {"log": self.log.entries, "log_start": self.log.start}

    def load_snapshot(self, snapshot: Body) -> None:
        self._snapshot = snapshot
        self.values = dict(snapshot["values"])
        self.sessions = copy.deepcopy(snapshot["sessions"])
        self.commit_index = self.log.start

    def commit(self, index: int) -> None:
        super().commit(index)
        if self.commit_index - self.log.start >= APPLIED_ENTRIES_MAX:
            # Pairs, because JSON would turn integer keys into text.
            self._snapshot = {"values": list(self.values.items()), "sessions": copy.deepcopy(self.sessions)}
            self.log = Log(self.commit_index, self.log[self.commit_index:])
            self.note(f"takes a snapshot at entry {self.commit_index}")

    def accept_entries(self, request: Body) -> bool:
        dropped = self.log.start - request["prev_log_index"]
        if dropped <= 0:
            return super().accept_entries(request)
        # Those entries are committed, so this leader has the same.
        return super().accept_entries(request | {"prev_log_index": self.log.start,
                                                 "prev_log_term": self.log[self.log.start]["term"],
                                                 "entries": request["entries"][dropped:]})

    def send_append(self, peer: str) -> None:
        if self.next_index[peer] > self.log.start:
            super().send_append(peer)
            return
        request = {"type": "install_snapshot", "term": self.term, "last_included_index": self.log.start,
                   "last_included_term": self.log[self.log.start]["term"], "data": self._snapshot}
        self.call(peer, request, lambda reply: self.installed(peer, request, reply))

    def installed(self, peer: str, request: Body, reply: Body) -> None:
        self.observe(reply["term"])
        if self.role == "leader" and request["term"] == reply["term"] == self.term:
            self.match_index[peer] = max(self.match_index[peer], request["last_included_index"])
            self.next_index[peer] = self.match_index[peer] + 1

    def on_install_snapshot(self, request: Body) -> None:
        self.observe(request["term"])
        index, term = request["last_included_index"], request["last_included_term"]
        if request["term"] == self.term:
            self.reset_timeout()
            if self.role != "follower":
                self.become("follower")
            if index > self.commit_index:
                agrees = index < len(self.log) and self.log[index]["term"] == term
                self.log = Log(index, self.log[index:] if agrees else [{"term": term, "op": None}])
                self.load_snapshot(request["data"])
                self.note(f"installs a snapshot at entry {index}")
        self.reply(request, term=self.term)


if __name__ == "__main__":
    Snapshots().run()
