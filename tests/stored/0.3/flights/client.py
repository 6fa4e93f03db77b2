"""Reads one operation a line, performs it, and prints its outcome."""
import json
import socket
import sys
import zlib

# CHANGE: the operations that your database supports. Ordeal also sends `setup` and `status`, without a key.
REQUESTS = {"read": "get", "write": "put", "book": "book", "passengers": "get"}


def perform(op: dict) -> dict:
    if op["f"] not in REQUESTS:
        return {"type": "fail", "error": "unsupported"}
    # CHANGE: here each key lives on one node. For a replicated database, ask op["node"].
    node = f"n{zlib.crc32(str(op['key']).encode()) % len(op['nodes']) + 1}"
    # CHANGE: call your driver, with a timeout and without automatic retries.
    with socket.create_connection((op["nodes"][node], 7070), op["timeout_ms"] / 1000) as connection:
        connection.sendall(json.dumps([REQUESTS[op["f"]], op["key"], op["value"]]).encode() + b"\n")
        reply = json.loads(connection.makefile().readline())
    if "error" not in reply:
        return {"type": "ok", "node": node, **reply}
    # The error `mismatch` tells Ordeal that the database works, and that the answer is no.
    error = "mismatch" if reply["error"] == "sold out" else reply["error"]
    return {"type": "fail", "node": node, "error": error}


for line in sys.stdin:
    request = json.loads(line)
    try:
        outcome = perform(request)
    except ConnectionRefusedError:  # Report `fail` only if the operation certainly did not take effect.
        outcome = {"type": "fail", "error": "connection refused"}
    except (OSError, ValueError) as problem:  # In doubt, report `info`.
        outcome = {"type": "info", "error": str(problem)}
    print(json.dumps({"id": request["id"], **outcome}), flush=True)
