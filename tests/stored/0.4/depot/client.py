"""Uses every field that 0.4 added to the client protocol.

Copies each request to standard error, which the run keeps.
"""
import json
import socket
import sys

KNOWN = {"ready", "status", "ping", "read", "write", "acquire", "release", "send", "poll", "txn"}
positions = {}


def ask(op, node):
    with socket.create_connection((op["nodes"][node], 7070), op["timeout_ms"] / 1000) as connection:
        connection.sendall(json.dumps(op).encode() + b"\n")
        return json.loads(connection.makefile().readline())


def run(op):
    global positions
    if op["f"] == "setup" and sys.argv[1] == "yes":
        return {"type": "fail", "error": "the depot is closed", "fatal": True}
    if op["f"] in ("assign", "subscribe"):
        positions = {key: positions.get(key, 0) for key in op["value"]}
        return {"type": "ok"}
    if op["f"] not in KNOWN:
        return {"type": "fail", "error": "unsupported"}
    if op["f"] == "ready":
        return ask(op, "n2")
    if op["f"] == "status":
        return {**ask(op, op["node"]), "value": 1 if op["node"] == "n1" else None}
    answer = ask({**op, "starts": {op["key"]: 0} if op["key"] else positions}, op["node"])
    if op["f"] in ("poll", "txn") and not op["key"]:
        for polled in (step[1] for step in answer["value"] if step[0] == "poll"):
            positions.update({key: records[-1][0] + 1 for key, records in polled.items() if records})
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
