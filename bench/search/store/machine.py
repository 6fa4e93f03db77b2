"""The state machine: registers and sets, and the clients that wait for it to reach an index."""
import json
from collections.abc import Callable
from typing import Any

from storage import Storage

Message = dict[str, Any]
Reply = Callable[[Message], None]
SNAPSHOT_ENTRIES = 300


class Machine:
    def __init__(self, storage: Storage) -> None:
        self.storage = storage
        self.writers: dict[int, tuple[int, Reply]] = {}  # The term and the client of each proposed index.
        self.readers: list[tuple[int, str, Reply]] = []  # The index to wait for, the key and the client.
        self.restore()

    def restore(self) -> None:
        self.state: dict[str, Any] = json.loads(self.storage.snapshot)
        self.applied = self.storage.snapshot_index

    def advance(self, commit: int) -> None:
        """Applies the entries up to `commit`, and answers the clients that waited for them."""
        for term, command in self.storage.log.after(self.applied, max(0, commit - self.applied)):
            self.applied += 1
            answer = self._apply(*command) if command else {"type": "ok"}
            if self.applied in self.writers:
                proposed_term, reply = self.writers.pop(self.applied)
                if proposed_term != term and answer["type"] == "ok":
                    self.storage.bugs.record_damage("stale-waiter")
                reply(answer)
        readers, self.readers = self.readers, []
        for reader in readers:
            self.read(*reader)
        if self.applied >= self.storage.snapshot_index + SNAPSHOT_ENTRIES:
            self.storage.take_snapshot(self.applied, json.dumps(self.state))

    def read(self, index: int, key: str, reply: Reply) -> None:
        if index <= self.applied:
            reply({"type": "ok", "value": self.state.get(key)})
        else:
            self.readers.append((index, key, reply))

    def release_writers(self) -> None:
        """A former leader must call this, because other entries may take the indexes of its proposals."""
        while self.writers:
            self.writers.popitem()[1][1]({"type": "info", "error": "leadership lost"})

    def _apply(self, f: str, key: str, value: Any) -> Message:
        if f == "add":
            self.state.setdefault(key, []).append(value)
        elif f == "write":
            self.state[key] = value
        elif self.state.get(key) == value[0]:
            self.state[key] = value[1]
        else:
            return {"type": "fail", "error": "mismatch"}
        return {"type": "ok"}
