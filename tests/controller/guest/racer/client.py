"""The client of racy_store.cc."""
import json
import socket
import sys

store = None
for line in sys.stdin:
    op = json.loads(line)
    outcome: dict = {"type": "fail", "error": "unsupported"}
    try:
        if op["f"] in ("add", "read"):
            store = store or socket.create_connection((op["nodes"][op["node"]], 7070)).makefile("rw")
            print(op["key"], op["value"] if op["f"] == "add" else "read", file=store, flush=True)
            elements = [int(word) for word in store.readline().split()]
            outcome = {"type": "ok", "value": op["value"] if op["f"] == "add" else elements}
    except ConnectionRefusedError:
        outcome = {"type": "fail", "error": "connection refused"}
    print(json.dumps({"id": op["id"], **outcome}), flush=True)
