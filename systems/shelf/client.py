"""Reads each operation as a line of JSON, performs it, and prints its outcome as a line of JSON."""
import json
import socket
import sys

reads = sys.argv[1]


def ask(op, node, question):
    with socket.create_connection((op["nodes"][node], 7070), op["timeout_ms"] / 1000) as connection:
        connection.sendall(json.dumps(question).encode() + b"\n")
        return json.loads(connection.makefile().readline())


def run(op):
    if op["f"] == "read":
        return ask(op, "n1" if reads == "first" else op["node"], {"do": "get", "key": op["key"]})
    if op["f"] == "write":
        return ask(op, "n1", {"do": "put", "key": op["key"], "value": op["value"]})
    raise NotImplementedError


for line in sys.stdin:
    op = json.loads(line)
    try:
        answer = {"type": "ok", "value": run(op)}
    except NotImplementedError:
        answer = {"type": "fail", "error": "unsupported"}
    except ConnectionRefusedError:
        answer = {"type": "fail", "error": "connection refused"}
    except Exception as error:  # it may have happened, or happen later
        answer = {"type": "info", "error": str(error)}
    print(json.dumps({"id": op["id"], **answer}), flush=True)
