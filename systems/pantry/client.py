"""Reads each operation as a line of JSON, performs it, and prints its outcome as a line of JSON."""
import http.client
import json
import sys

METHODS = {"read": "GET", "write": "PUT"}


def perform(op: dict) -> dict:
    if op["f"] not in METHODS:
        return {"type": "fail", "error": "unsupported"}
    connection = http.client.HTTPConnection(op["nodes"][op["node"]], 7070, timeout=op["timeout_ms"] / 1000)
    try:
        connection.connect()
    except OSError:
        return {"type": "fail", "error": "no connection"}
    try:
        connection.request(METHODS[op["f"]], "/" + op["key"], json.dumps(op["value"]))
        return {"type": "ok", "value": json.load(connection.getresponse())}
    except (OSError, http.client.HTTPException) as error:  # It may have happened, or happen later.
        return {"type": "info", "error": str(error)}


for line in sys.stdin:
    op = json.loads(line)
    print(json.dumps({"id": op["id"], **perform(op)}), flush=True)
