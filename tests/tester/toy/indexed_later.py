"""Correct sets. n1 keeps one log of changes, and every node answers reads from an index that is MODE seconds
behind the log. The nodes always agree with each other, also before they have caught up."""
import time

from client import ask
from wire import EVERYBODY, ID, MODE, fail, lock, ok, serve

log = []


def indexed(key):
    elements = set()
    for at, change in log:
        if change["key"] == key and at + float(MODE) <= time.monotonic():
            (elements.add if change["f"] == "add" else elements.discard)(change["value"])
    return sorted(elements)


def answer(op):
    if ID != "1":
        return ask({**op, "nodes": {"n1": EVERYBODY.split(",")[0]}, "node": "n1"})
    with lock:
        if op["f"] == "read":
            return ok(indexed(op["key"]))
        if op["f"] not in ("add", "remove"):
            return fail("unsupported")
        log.append((time.monotonic(), op))
        return ok()


serve(answer)
