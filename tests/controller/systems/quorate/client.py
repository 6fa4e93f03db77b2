"""The client program. It follows one redirect, so each node's clients use the leader that this node knows."""
import json
import os
import socket
import sys
import time
from typing import Any

PORT = 7400

Json = dict[str, Any]


def call(host: str, deadline: float, f: str, key: str | None = None, value: Any = None) -> Json:
    """Sends the request only once, so a refusal proves that it had no effect."""
    nonce = os.urandom(8).hex()
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as connection:
        try:
            connection.connect((host, PORT))
            connection.send(json.dumps({"nonce": nonce, "f": f, "key": key, "value": value}).encode())
            while True:
                connection.settimeout(max(0.001, deadline - time.monotonic()))
                answer = json.loads(connection.recv(65536))
                # An earlier request may have used the same port.
                if answer.pop("nonce") == nonce:
                    return answer
        except ConnectionRefusedError:
            return {"type": "fail", "error": "connection refused"}
        except OSError as error:
            return {"type": "info", "error": str(error)}


def perform(op: Json) -> Json:
    if op["f"] not in ("read", "write", "cas", "status"):
        return {"type": "fail", "error": "unsupported"}
    request = time.monotonic() + op["timeout_ms"] / 1000, op["f"], op.get("key"), op.get("value")
    answer = call(op["nodes"][op["node"]], *request)
    for name, host in op["nodes"].items():
        if host == answer.get("leader"):
            answer = {**call(host, *request), "node": name}
            break
    return {name: answer[name] for name in ("type", "value", "error", "node") if name in answer}


if __name__ == "__main__":
    for op in map(json.loads, sys.stdin):
        print(json.dumps({"id": op["id"], **perform(op)}), flush=True)
