"""A primary, n1, and a replica that forwards additions to it and copies its sets.
Wrong: after a restart the replica serves its saved copy, and never copies again."""
import json
import os
import threading
import time

from client import ask
from wire import EVERYBODY, ID, LOG, RESTARTED, ok, serve, state, store


def ask_primary(op):
    return ask({**op, "nodes": {"n1": EVERYBODY.split(",")[0]}, "node": "n1", "timeout_ms": 800})


def follow():
    while True:
        state.update(ask_primary({"f": "dump"}).get("value", {}))
        with open(LOG + ".new", "w") as file:
            json.dump(state, file)
        os.rename(LOG + ".new", LOG)
        time.sleep(0.1)


def primary(op):
    if op["f"] == "dump":
        return ok(dict(state))
    if op["f"] == "read":
        time.sleep(0.1)  # The slower node gets the last read.
    return store(op)


def replica(op):
    return ok(state.get(op["key"], [])) if op["f"] == "read" else ask_primary(op)


if ID != "1" and RESTARTED:
    state.update(json.load(open(LOG)))
elif ID != "1":
    threading.Thread(target=follow, daemon=True).start()
serve(primary if ID == "1" else replica)
