"""Sends the requests of numbered sessions through HAProxy. The argument is a folder that clients share."""
import json
import socket
import sys
from typing import Any

from workload import SESSIONS, TENANTS

HOMES = f"{sys.argv[1]}/homes.json"


def get(op: dict[str, Any], page: str, session: int) -> list[str]:
    """Returns the server that answered, and the path that it saw."""
    with socket.create_connection((op["nodes"]["n1"], 8080), op["timeout_ms"] / 1000) as connection:
        connection.sendall(f"GET /{page}/{session} HTTP/1.0\r\nSession: {session * 2654435761:x}\r\n"
                           f"Tenant: {session % TENANTS}\r\n\r\n".encode())
        head, _, body = connection.makefile().read().partition("\n\n")
    if head.split()[1:2] != ["200"]:
        raise OSError(head.partition("\n")[0])
    return body.split()


def log_in(op: dict[str, Any]) -> None:
    """Records the first server of each session."""
    homes = [get(op, "login", session)[0] for session in range(SESSIONS)]
    if len(set(homes)) < len(op["nodes"]) - 1:
        raise OSError("not every server is in use yet")
    with open(HOMES, "w") as file:
        json.dump(homes, file)


def visit(op: dict[str, Any]) -> dict[str, Any]:
    server, path = get(op, op["f"], op["key"])
    with open(HOMES) as file:
        home = json.load(file)[op["key"]]
    # n2 is the server that the experiments kill, so its sessions count separately.
    name = "moved-from-n2" if home == "n2" else "moved"
    return {"server": server, "path": path, name: 100 * (server != home)}


for line in sys.stdin:
    op = json.loads(line)
    answer: dict[str, Any] = {"type": "fail", "error": "unsupported"}
    try:
        if op["f"] != "status":
            answer = {"type": "ok", "value": (log_in if op["f"] == "setup" else visit)(op)}
    except OSError as error:
        answer = {"type": "info", "error": str(error)}
    print(json.dumps({"id": op["id"], **answer}), flush=True)
