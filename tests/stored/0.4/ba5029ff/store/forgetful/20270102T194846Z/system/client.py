"""Hands each operation to its node as it is, and prints what the node says."""
import json
import socket
import sys


def ask(op):
    try:
        address = (op["nodes"][op["node"]], 7070)
        with socket.create_connection(address, op["timeout_ms"] / 1000) as connection:
            connection.sendall(json.dumps(op).encode() + b"\n")
            reply = connection.makefile().readline().strip()
            request = json.dumps({name: op.get(name) for name in ("workload", "f", "key", "value")})
            command = f"echo '{request}' | nc -N {address[0]} 7070"
            return {**json.loads(reply), "calls": [{"command": command, "reply": reply}]}
    except ConnectionRefusedError:
        return {"type": "fail", "error": "connection refused"}
    except (OSError, ValueError) as error:
        return {"type": "info", "error": str(error)}


def main(run):
    for op in map(json.loads, sys.stdin):
        print(json.dumps({"id": op["id"], **run(op)}), flush=True)


if __name__ == "__main__":
    main(ask)
