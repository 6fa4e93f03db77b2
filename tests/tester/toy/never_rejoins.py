"""n1 has the data and the others forward to it. Wrong: another node that was restarted never serves again."""
import json
import socket

from wire import EVERYBODY, ID, LOG, RESTARTED, fail, serve, store

open(LOG, "a").close()


def answer(op):
    if ID == "1":
        return store(op)
    if RESTARTED:
        return fail("waiting for a snapshot")
    with socket.create_connection((EVERYBODY.split(",")[0], 7070)) as first:
        first.sendall(json.dumps(op).encode() + b"\n")
        return json.loads(first.makefile().readline())


serve(answer)
