"""Writes pages at the origin, and reads them at the edge."""
import json
import socket
import sys
import time
from typing import Any


def ask(op: dict[str, Any], node: str, method: str) -> int:
    with socket.create_connection((op["nodes"][node], 8080), op["timeout_ms"] / 1000) as connection:
        connection.sendall(f"{method} /{op['key']} HTTP/1.0\r\n\r\n".encode())
        head, _, body = connection.makefile().read().partition("\n\n")
    if head.split()[1:2] != ["200"]:
        raise OSError(head.partition("\n")[0])
    return int(body)


def read(op: dict[str, Any]) -> dict[str, float]:
    """A read is stale if the origin had a newer version before it began."""
    newest = ask(op, "n2", "GET")
    began = time.monotonic()
    version = ask(op, "n1", "GET")
    latency_ms = round(1000 * (time.monotonic() - began), 2)
    return {"version": version, "stale": 100 * (version < newest), "ms": latency_ms}


for line in sys.stdin:
    op = json.loads(line)
    answer: dict[str, Any] = {"type": "fail", "error": "unsupported"}
    try:
        if op["f"] in ("read", "write"):
            answer = {"type": "ok", "value": read(op) if op["f"] == "read" else ask(op, "n2", "POST")}
    except OSError as error:
        answer = {"type": "info", "error": str(error)}
    print(json.dumps({"id": op["id"], **answer}), flush=True)
