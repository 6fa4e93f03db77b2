"""Correct. Each node sends its additions to the other. A partition makes them end as `info`, although the
node keeps them and shows them in reads. It delivers those three seconds later."""
import threading
import time

from client import ask
from wire import EVERYBODY, ID, fail, lock, ok, serve, state

OTHER = EVERYBODY.split(",")[2 - int(ID)]


def send(op):
    copy = {**op, "f": "copy", "nodes": {"other": OTHER}, "node": "other", "timeout_ms": 200}
    return ask(copy)["type"] == "ok"


def deliver_later(op):
    time.sleep(3)
    while not send(op):
        time.sleep(0.1)


def answer(op):
    if op["f"] not in ("read", "add", "copy"):
        return fail("unsupported")
    with lock:
        elements = state.setdefault(op["key"], set())
        if op["f"] == "read":
            return ok(sorted(elements))
        elements.add(op["value"])
    if op["f"] == "copy" or send(op):
        return ok()
    threading.Thread(target=deliver_later, args=[op], daemon=True).start()
    return {"type": "info", "error": "no quorum"}


serve(answer)
