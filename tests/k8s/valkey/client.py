"""A client of ../valkey.yaml. It asks a Sentinel for the primary, and logs in with VALKEY_PASSWORD."""
import io
import json
import os
import socket
import sys
from typing import Any

PASSWORD = os.environ.get("VALKEY_PASSWORD", "unset")
SENTINEL_PORT = 26379
connections: dict[tuple[str, int], io.BufferedRWPair] = {}


class Refused(Exception):
    """The operation has certainly not happened."""


def read_reply(stream: io.BufferedRWPair) -> Any:
    line = stream.readline()
    if not line:
        raise ConnectionError("closed")
    kind, rest = line[:1], line[1:-2].decode()
    if kind == b"-":
        refused = rest.startswith(("READONLY", "LOADING", "NOAUTH", "WRONGPASS"))
        raise Refused(rest) if refused else RuntimeError(rest)
    if kind in b"+:":
        return rest
    if int(rest) < 0:
        return None
    if kind == b"*":
        return [read_reply(stream) for _ in range(int(rest))]
    return stream.read(int(rest) + 2)[:-2].decode()


def send(stream: io.BufferedRWPair, *words: object) -> Any:
    stream.write((" ".join(map(str, words)) + "\r\n").encode())
    stream.flush()
    return read_reply(stream)


def call(op: dict[str, Any], host: str, port: int, *words: object) -> Any:
    stream = connections.pop((host, port), None)
    if stream is None:
        try:
            stream = socket.create_connection((host, port), op["timeout_ms"] / 1000).makefile("rwb")
        except OSError as error:
            raise Refused(f"connect: {error}") from error
        if port != SENTINEL_PORT:
            send(stream, "auth", PASSWORD)
    answer = send(stream, *words)
    connections[host, port] = stream
    return answer


def run(op: dict[str, Any]) -> Any:
    if op["f"] not in ("read", "add"):
        raise Refused("unsupported")
    try:
        own = op["nodes"][op["node"]]
        name, port = call(op, own, SENTINEL_PORT, "sentinel", "get-master-addr-by-name", "main")
    except (OSError, RuntimeError) as error:
        raise Refused(f"no primary: {error}") from error
    primary = op["nodes"][f"n{int(name.split('.')[0].split('-')[-1]) + 1}"]
    if op["f"] == "read":
        return sorted(map(int, call(op, primary, int(port), "smembers", op["key"])))
    call(op, primary, int(port), "sadd", op["key"], op["value"])
    return op["value"]


# Careless on purpose: the test checks that Ordeal masks it.
print("logging in with", PASSWORD, file=sys.stderr, flush=True)
for request in map(json.loads, sys.stdin):
    try:
        result = {"type": "ok", "value": run(request)}
    except Refused as refusal:
        result = {"type": "fail", "error": str(refusal)}
    except (OSError, RuntimeError) as failure:
        result = {"type": "info", "error": repr(failure)}
    print(json.dumps({"id": request["id"], **result}), flush=True)
