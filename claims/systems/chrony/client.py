"""Asks a node for its time by NTP (RFC 5905), and compares that with this machine's clock."""
import json
import socket
import struct
import sys
import time
from typing import Any

SECONDS_1900_TO_1970 = 2_208_988_800
CLIENT_REQUEST = b"\x23" + bytes(47)
UNSYNCHRONIZED = 3
TRIES = 5


def sample(connection: socket.socket) -> tuple[float, float, float]:
    """Returns the round trip, the node's offset, and its own limit for its error, in seconds."""
    sent = time.time()
    connection.send(CLIENT_REQUEST)
    reply = connection.recv(48)
    back = time.time()
    flags, root_delay, root_dispersion, *stamps = struct.unpack("!B3xII20xQQ", reply)
    if flags >> 6 == UNSYNCHRONIZED:
        raise OSError("not synchronized")
    arrived, left = (stamp / 2**32 - SECONDS_1900_TO_1970 for stamp in stamps)
    limit = (root_delay / 2 + root_dispersion) / 2**16
    return back - sent - (left - arrived), (arrived - sent + left - back) / 2, limit


def read(op: dict[str, Any]) -> dict[str, float]:
    """Takes the quickest of several samples. Half of its round trip is the uncertainty."""
    with socket.socket(type=socket.SOCK_DGRAM) as connection:
        connection.settimeout(op["timeout_ms"] / 1000 / TRIES)
        connection.connect((op["nodes"][op["node"]], 1123))
        round_trip, offset, limit = min(sample(connection) for _ in range(TRIES))
    return {"error": round(1000 * abs(offset), 3), "limit": round(1000 * limit, 3),
            "uncertainty": round(500 * abs(round_trip), 3)}


for line in sys.stdin:
    op = json.loads(line)
    answer: dict[str, Any] = {"type": "fail", "error": "unsupported"}
    try:
        if op["f"] == "read":
            answer = {"type": "ok", "value": read(op)}
    except OSError as error:
        answer = {"type": "info", "error": str(error)}
    print(json.dumps({"id": op["id"], **answer}), flush=True)
