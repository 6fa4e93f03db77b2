"""Keeps its connection to each node until a request on it fails."""
import json
import socket

from client import main

connections = {}


def ask(op):
    if op["f"] not in ("read", "write", "add"):
        return {"type": "fail", "error": "unsupported"}
    host, timeout = op["nodes"][op["node"]], op["timeout_ms"] / 1000
    try:
        connection = connections.pop(host, None) or socket.create_connection((host, 7070), timeout)
        connection.settimeout(timeout)
        connection.sendall(json.dumps(op).encode() + b"\n")
        reply = json.loads(connection.makefile().readline())
    except ConnectionRefusedError:
        return {"type": "fail", "error": "connection refused"}
    except (OSError, ValueError) as error:
        return {"type": "info", "error": str(error)}
    connections[host] = connection
    return reply


main(ask)
