"""A store's data: a log of records, and the value that each workload derives from it.

A record has an `id` and `changes`, or it drops earlier records, or it names a new leader. Several nodes may
share one log. It then needs no lock, because a record counts only if no later term precedes it.
"""
import json
import os
import time

from notes import SETTINGS, fail, line_of, note, ok

WORKLOAD = SETTINGS["workload"]


def fold(changes):
    """The value of a key. Each change is (id, f, value)."""
    values = [value for _, _, value in changes]
    if WORKLOAD == "register":
        return values[-1] if values else None
    if WORKLOAD == "crdt-register":
        return max(changes)[2] if changes else None
    if WORKLOAD in ("counter", "crdt-counter", "unique-ids"):
        return sum(values)
    if WORKLOAD == "crdt-set":
        removed = {seen for _, f, value in changes if f == "remove" for seen in value}
        return sorted({value for name, f, value in changes if f == "add" and name not in removed})
    if WORKLOAD == "queue":
        taken = {value for _, f, value in changes if f == "dequeue"}
        return [value for value in values if value not in taken]
    if WORKLOAD == "bank":
        return [100 + sum(each["amount"] * ((each["to"] == account) - (each["from"] == account))
                          for each in values) for account in range(SETTINGS["accounts"])]
    return values


class Log:
    def __init__(self, path, copy, syncs):
        self.file = os.open(path, os.O_RDWR | os.O_APPEND | os.O_CREAT)
        self.copy, self.syncs = copy, syncs
        self.offset, self.term, self.leader = 0, 1, 1
        self.records, self.keys = {}, {}
        self.arrivals = []  # The ids in their order. It only grows.
        # This also syncs what the last process wrote just before it was killed.
        self.append([{}], whole=copy != "shared")

    def value(self, key):
        return fold(self.keys.get(key, []))

    def append(self, records, whole=False):
        os.write(self.file, b"".join(line_of({"term": self.term, **record}) for record in records))
        if self.syncs:
            os.fsync(self.file)
        self.catch_up(whole)

    def catch_up(self, whole=False):
        at, changed = time.monotonic(), set()
        text = os.pread(self.file, os.fstat(self.file).st_size - self.offset, self.offset)
        text = text[:text.rfind(b"\n") + 1]
        self.offset += len(text)
        for line in filter(None, text.split(b"\n")):
            try:
                changed.update(self.apply(json.loads(line)))
            except ValueError:
                pass  # A torn record was never acknowledged.
        if changed or whole:
            note("data", at=at, copy=self.copy, whole=whole, values={key: self.value(key) for key in changed})

    def apply(self, record):
        """Returns the keys that changed."""
        if record["term"] != self.term:
            return []
        if "leader" in record:
            self.term, self.leader = self.term + 1, record["leader"]
        if "id" in record:
            self.records[record["id"]] = record
            self.arrivals.append(record["id"])
        for key, f, value in record.get("changes", []):
            self.keys.setdefault(key, []).append((record["id"], f, value))
        dropped = [change for name in record.get("drop", []) for change in self.records.pop(name)["changes"]]
        for key, _, _ in dropped:
            self.keys[key] = [change for change in self.keys[key] if change[0] in self.records]
        return [key for key, _, _ in record.get("changes", []) + dropped]

    def evaluate(self, op):
        """Returns the answer to an operation, and the changes that it needs."""
        f, key, value = op["f"], op["key"], op["value"]
        if f == "txn":
            return self.evaluate_transaction(value)
        now = self.value(key)
        if f == "read":
            return ok([now[account] for account in value] if WORKLOAD == "bank" and value else now), []
        if f == "cas":
            return (ok(value), [[key, "write", value[1]]]) if now == value[0] else (fail("mismatch"), [])
        if f == "transfer" and now[value["from"]] < value["amount"]:
            return fail("mismatch"), []
        if f == "generate":
            return ok(now + 1), [[key, f, 1]]
        if f == "dequeue":
            return (ok(now[0]), [[key, f, now[0]]]) if now else (ok(), [])
        if f == "remove":
            seen = [name for name, _, element in self.keys.get(key, []) if element == value]
            return ok(value), [[key, f, seen]]
        return ok(value), [[key, f, value]]

    def evaluate_transaction(self, steps):
        done, changes = [], []
        for f, key, value in steps:
            if f == "r":
                value = self.value(key) + [change[2] for change in changes if change[0] == key]
            else:
                changes.append([key, f, value])
            done.append([f, key, value])
        return ok(done), changes
