"""Reads an operation a line from Ordeal, performs it on the store, and prints its outcome."""
import json
import socket
import sys


def ask(op: dict, request: dict) -> object:
    """Sends one request. Raises ConnectionRefusedError, TimeoutError, or another error if the line breaks."""
    with socket.create_connection((op["nodes"]["n1"], 7070), op["timeout_ms"] / 1000) as connection:
        connection.sendall(json.dumps(request).encode() + b"\n")
        return json.loads(connection.makefile().readline())


def perform(op: dict) -> object:
    if op["f"] == "write":
        return ask(op, {"do": "put", "key": op["key"], "value": op["value"]})
    if op["f"] == "read":
        return ask(op, {"do": "get", "key": op["key"]})
    raise NotImplementedError


for line in sys.stdin:
    op = json.loads(line)
    try:
        outcome = {"type": "ok", "value": perform(op)}
    except NotImplementedError:  # Ordeal also offers operations that shelf does not have.
        outcome = {"type": "fail", "error": "unsupported"}
    except ConnectionRefusedError:  # Nothing was sent.
        outcome = {"type": "fail", "error": "connection refused"}
    except Exception as error:  # The request may have arrived, or may still arrive.
        outcome = {"type": "info", "error": str(error)}
    print(json.dumps({"id": op["id"], **outcome}), flush=True)
