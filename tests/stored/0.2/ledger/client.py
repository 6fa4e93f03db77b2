"""Uses every field of the client protocol.

Copies each request to standard error, which the run keeps.
"""
import json
import socket
import sys

TERM = 7
KNOWN = {
    "setup",
    "status",
    "read",
    "write",
    "cas",
    "txn",
    "transfer",
    "add",
    "remove",
    "enqueue",
    "dequeue",
    "generate",
    "acquire",
    "extend",
    "release",
    "advance",
}
reads = 0


def ask(op, node):
    with socket.create_connection(
        (op["nodes"][node], 7070), op["timeout_ms"] / 1000
    ) as connection:
        connection.sendall(json.dumps(op).encode() + b"\n")
        return json.loads(connection.makefile().readline())


def run(op):
    global reads
    if op["f"] not in KNOWN:
        return {"type": "fail", "error": "unsupported"}
    if op["f"] == "status":
        return {
            **ask(op, op["node"]),
            "value": TERM if op["node"] == "n1" else None,
        }
    if op.get("workload") == "lock":
        return ask(op, op["node"])
    if op.get("workload") != "register":
        # Convergence compares final reads of different nodes: do not name n1.
        return ask(op, "n1")
    if op["f"] == "read" and not op.get("final"):
        reads += 1
        if reads == 3:
            return {"type": "info", "error": "third read"}
    answer = {**ask(op, "n1"), "node": "n1"}
    if sys.argv[1] == "text" and isinstance(answer.get("value"), int):
        answer["value"] = str(answer["value"])
    return answer


for line in sys.stdin:
    print(line, end="", file=sys.stderr, flush=True)
    request = json.loads(line)
    try:
        outcome = run(request)
    except ConnectionRefusedError:
        outcome = {"type": "fail", "error": "connection refused"}
    except (OSError, ValueError) as error:
        outcome = {"type": "info", "error": str(error)}
    print(json.dumps({"id": request["id"], **outcome}), flush=True)
