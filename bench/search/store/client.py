"""Ordeal's client program. It asks the requested node, and follows one redirect to the leader."""
import json
import socket
import sys
import time
from typing import Any

PORT = 7070


def ask(host: str, request: dict[str, Any], deadline: float) -> dict[str, Any]:
    def remaining_s() -> float:
        return max(deadline - time.monotonic(), 0.001)

    try:
        connection = socket.create_connection((host, PORT), remaining_s())
    except OSError as error:
        return {"type": "fail", "error": f"no connection: {error}"}
    try:
        with connection, connection.makefile("rb") as answers:
            connection.settimeout(remaining_s())
            connection.sendall(json.dumps(request).encode() + b"\n")
            return json.loads(answers.readline())
    except (OSError, ValueError) as error:
        return {"type": "info", "error": f"no answer: {error}"}


def perform(op: dict[str, Any]) -> dict[str, Any]:
    deadline = time.monotonic() + op["timeout_ms"] / 1000
    request = {name: op.get(name) for name in ("f", "key", "value")}
    answer = ask(op["nodes"][op["node"]], request, deadline)
    if leader := answer.get("leader"):
        answer = {**ask(op["nodes"][leader], request, deadline), "node": leader}
    if op["f"] == "read" and op["workload"] == "set" and answer["type"] == "ok":
        answer["value"] = answer["value"] or []
    return {name: answer[name] for name in ("type", "value", "error", "node") if name in answer}


if __name__ == "__main__":
    for operation in map(json.loads, sys.stdin):
        print(json.dumps({"id": operation["id"], **perform(operation)}), flush=True)
