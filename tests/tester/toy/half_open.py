"""n1 has the data, and the others forward to it. n1 names its process on a connection that stays idle.

Wrong: they forward only to the process that they know, and learn of a new one when that connection closes.
"""
import json
import os
import socket
import threading
import time

from wire import EVERYBODY, ID, fail, ok, replay, serve, store

FIRST = (EVERYBODY.split(",")[0], 7070)
known = {}


def ask(connection, op):
    connection.sendall(json.dumps(op).encode() + b"\n")
    return json.loads(connection.makefile().readline())


def follow():
    while True:
        try:
            with socket.create_connection(FIRST) as connection:
                known["session"] = ask(connection, {"f": "hello"})["value"]
                connection.recv(1)
        except (OSError, ValueError):
            time.sleep(0.05)


def lead(op):
    if op["f"] == "hello":
        return ok(os.getpid())
    return store(op) if op.get("session", os.getpid()) == os.getpid() else fail("stale session")


def forward(op):
    with socket.create_connection(FIRST, 1) as connection:
        return ask(connection, {**op, "session": known.get("session")})


if ID == "1":
    replay()
else:
    threading.Thread(target=follow, daemon=True).start()
serve(lead if ID == "1" else forward)
