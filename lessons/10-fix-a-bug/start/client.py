"""Reads an operation a line from Ordeal, performs it on the store, and prints its outcome."""
import json
import socket
import sys


def ask(op: dict, node: str, request: dict) -> object:
    """Sends one request. Raises an error if no answer comes."""
    with socket.create_connection((op["nodes"][node], 7070), op["timeout_ms"] / 1000) as connection:
        connection.sendall(json.dumps(request).encode() + b"\n")
        return json.loads(connection.makefile().readline())


def perform(op: dict) -> object:
    if op["f"] == "write":
        return ask(op, "n1", {"do": "put", "key": op["key"], "value": op["value"]})
    if op["f"] == "read":
        return ask(op, op["node"], {"do": "get", "key": op["key"]})
    if op["f"] == "setup":  # Ordeal repeats this until it succeeds, and only then starts the load.
        for host in op["nodes"].values():
            socket.create_connection((host, 7070), 1).close()
        return None
    raise NotImplementedError


for line in sys.stdin:
    op = json.loads(line)
    try:
        outcome = {"type": "ok", "value": perform(op), "node": "n1" if op["f"] == "write" else op.get("node")}
    except NotImplementedError:  # Ordeal also offers operations that shelf does not have.
        outcome = {"type": "fail", "error": "unsupported"}
    except Exception as error:  # Never wrong, but less exact than your client of lesson 9.
        outcome = {"type": "info", "error": str(error)}
    print(json.dumps({"id": op["id"], **outcome}), flush=True)
