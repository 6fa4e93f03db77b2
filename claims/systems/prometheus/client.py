"""Requests the service's pages, and asks Prometheus which alerts fire."""
import json
import socket
import sys
from typing import Any


def get(op: dict[str, Any], node: str, path: str) -> str:
    with socket.create_connection((op["nodes"][node], 8080), op["timeout_ms"] / 1000) as connection:
        connection.sendall(f"GET {path} HTTP/1.0\r\n\r\n".encode())
        head, _, body = connection.makefile().read().partition("\n\n")
    if head.split()[1:2] != ["200"]:
        raise OSError(head.partition("\n")[0])
    return body


def query(op: dict[str, Any], expression: str) -> list[dict[str, Any]]:
    return list(json.loads(get(op, "n3", f"/api/v1/query?query={expression}"))["data"]["result"])


def run(op: dict[str, Any]) -> Any:
    if op["f"] == "read":
        return get(op, "n1", op["key"])
    if op["f"] == "alerts":
        firing = {series["metric"]["alertname"] for series in query(op, "ALERTS")}
        return {name: 100 * (name in firing) for name in ("burn", "threshold", "down")}
    if not query(op, "errors:short"):
        raise OSError("Prometheus has not evaluated its rules on the service's counters yet")
    return None


for line in sys.stdin:
    op = json.loads(line)
    answer: dict[str, Any] = {"type": "fail", "error": "unsupported"}
    try:
        if op["f"] in ("read", "alerts", "ready"):
            answer = {"type": "ok", "value": run(op)}
    except OSError as error:
        answer = {"type": "info", "error": str(error)}
    print(json.dumps({"id": op["id"], **answer}), flush=True)
