#!/usr/bin/env python3
"""A write-behind cache on one node. It answers a write at once, and later copies it to the store lin-kv."""
import json
from typing import Any

from node import Body, Node

MISSING, MISMATCH = 20, 22
FLUSH_SECONDS = 0.5


class WriteBehind(Node):
    def start(self) -> None:
        # An entry is a version and a value, by its key in JSON.
        self.dirty: dict[str, list[Any]] = dict(self.disk)
        self.cache = dict(self.dirty)
        self.flush_all()

    def on_read(self, request: Body) -> None:
        key = json.dumps(request["key"])
        if key not in self.cache:
            self.load(key, request)
            return
        version, value = self.cache[key]
        if request["type"] != "write" and version == 0:
            self.reply(request, type="error", code=MISSING)
        elif request["type"] == "read":
            self.reply(request, value=value)
        elif request["type"] == "cas" and value != request["from"]:
            self.reply(request, type="error", code=MISMATCH)
        else:
            if not self.dirty:
                self.set_timer("flush", FLUSH_SECONDS, self.flush_all)
            self.cache[key] = self.dirty[key] = [version + 1, request.get("to", request.get("value"))]
            self.journal(key)
            self.reply(request)

    on_write = on_cas = on_read

    def journal(self, key: str) -> None:
        self.write(key, self.dirty[key])
        self.sync()

    def load(self, key: str, request: Body) -> None:
        waiting = [request]

        def loaded(answer: Body) -> None:
            self.cache.setdefault(key, answer.get("value", [0, None]))
            if waiting:  # A reply may come twice.
                self.on_read(waiting.pop())

        self.call("lin-kv", {"type": "read", "key": key}, loaded)

    def flush_all(self) -> None:
        for key, entry in self.dirty.items():
            self.flush(key, entry)
        if self.dirty:
            self.set_timer("flush", FLUSH_SECONDS, self.flush_all)

    def flush(self, key: str, entry: list[Any]) -> None:
        def stored(answer: Body) -> None:
            if answer["type"] == "cas_ok" and self.dirty.get(key) == entry:
                del self.dirty[key]
                self.write(key, None)

        # A plain write could arrive late, and overwrite a newer one.
        def replace(answer: Body) -> None:
            old = answer.get("value", [0, None])
            if old[0] <= entry[0]:
                self.call("lin-kv", {"type": "cas", "key": key, "from": old, "to": entry,
                                     "create_if_not_exists": True}, stored)

        self.call("lin-kv", {"type": "read", "key": key}, replace)


if __name__ == "__main__":
    WriteBehind().run()
