"""n1 has the registers, and the other nodes answer reads from a copy. That is sequential.
Wrong: in mode `stops`, a node stops copying when it once misses n1."""
import json
import socket
import threading
import time

from wire import EVERYBODY, ID, MODE, ok, serve, state, store


def ask_first(op):
    with socket.create_connection((EVERYBODY.split(",")[0], 7070), 0.3) as first:
        first.sendall(json.dumps(op).encode() + b"\n")
        return json.loads(first.makefile().readline())


def follow():
    while True:
        time.sleep(0.05)
        try:
            state.update(ask_first({"f": "copy"})["value"])
        except OSError:
            if state and MODE == "stops":
                return


def answer(op):
    if op["f"] == "copy":
        return ok(dict(state))
    if ID == "1" or op["f"] != "write":
        return store(op)
    return {"type": "fail", "error": "not_leader"}


if ID != "1":
    threading.Thread(target=follow, daemon=True).start()
serve(answer)
