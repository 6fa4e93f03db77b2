"""Correct: n1 takes the additions, and n2 copies its list every 2 s. Both serve reads."""
import threading
import time

from client import ask
from wire import EVERYBODY, ID, fail, ok, serve

notes = []


def copy():
    while True:
        time.sleep(2)
        reply = ask({"f": "read", "node": "n1", "nodes": {"n1": EVERYBODY}, "timeout_ms": 1000})
        notes[:] = reply.get("value", notes)


def answer(op):
    if op["f"] != "add":
        return ok(list(notes)) if op["f"] == "read" else fail("unsupported")
    if ID != "1":
        return ask({**op, "node": "n1"})
    notes.append(op["value"])
    return ok(op["value"])


if ID != "1":
    threading.Thread(target=copy, daemon=True).start()
serve(answer)
