"""Correct, even linearizable: n1 alone has the counter. Some additions time out, and take effect late,
among the final reads."""
import itertools
import json
import socket

from wire import EVERYBODY, ID, fail, lock, ok, serve, state

count, late = itertools.count(), []


def answer(op):
    if ID != "1":
        with socket.create_connection((EVERYBODY.split(",")[0], 7070)) as first:
            first.sendall(json.dumps(op).encode() + b"\n")
            return json.loads(first.makefile().readline())
    with lock:
        if op["f"] == "read":
            if op.get("final") and late:
                key, amount = late.pop()
                state[key] = state.get(key, 0) + amount
            return ok(state.get(op["key"], 0))
        if op["f"] != "add":
            return fail("unsupported")
        if next(count) % 3 == 2:
            late.append((op["key"], op["value"]))
            return {"type": "info", "error": "timeout"}
        state[op["key"]] = state.get(op["key"], 0) + op["value"]
        return ok()


serve(answer)
