"""Wrong: n1 has the data, and a node that cannot reach it answers reads with nothing."""
import json
import socket

from wire import EVERYBODY, ID, ok, serve, store


def answer(op):
    if ID == "1":
        return store(op)
    try:
        with socket.create_connection((EVERYBODY.split(",")[0], 7070), 0.3) as first:
            first.sendall(json.dumps(op).encode() + b"\n")
            return json.loads(first.makefile().readline())
    except OSError:
        return ok(None) if op["f"] == "read" else {"type": "info", "error": "n1 is away"}


serve(answer)
