"""Registers and sets over the JSON-RPC of RFC 7047. It sends each request once."""
import json
import socket
import sys
import zlib
from typing import Any

READS = sys.argv[1]
# A register is an entry in the map of one of these rows, which all exist before the load.
BUCKETS = 8
links: dict[str, socket.socket] = {}
calls: list[dict] = []


class Refused(Exception):
    """The operation certainly did not take effect."""


def link_to(op: dict) -> socket.socket:
    host, timeout = op["nodes"][op["node"]], op["timeout_ms"] / 1000
    if host not in links:
        links[host] = socket.create_connection((host, 6640), timeout)
    links[host].settimeout(timeout)
    return links[host]


def receive(link: socket.socket) -> dict:
    """The next message that is not the server's probe of the connection."""
    text = ""
    while True:
        try:
            message, end = json.JSONDecoder().raw_decode(text)
        except ValueError:
            more = link.recv(1 << 20)
            if not more:
                raise OSError("the server closed the connection") from None
            text += more.decode()
            continue
        if message.get("method") != "echo":
            return message
        text = text[end:]
        link.sendall(b'{"id":"echo","result":[],"error":null}')


def transact(op: dict, *steps: dict, database: str = "kv") -> list[dict]:
    link, params = link_to(op), [database, *steps]
    calls.append({"command": "ovsdb-client --timeout=9 --no-leader-only transact "
                             f"tcp:{op['nodes'][op['node']]}:6640 '{json.dumps(params)}'"})
    link.sendall(json.dumps({"id": 1, "method": "transact", "params": params}).encode())
    reply = receive(link)
    calls[-1]["reply"] = json.dumps(reply.get("result"))
    errors = reply.get("error") or [each for each in reply["result"] if each and "error" in each]
    if errors:
        raise OSError(json.dumps(errors))
    return reply["result"]


def state(op: dict) -> dict[str, bool]:
    query = {"op": "select", "table": "Database", "where": [["name", "==", "kv"]],
             "columns": ["leader", "connected"]}
    rows = transact(op, query, database="_Server")[0]["rows"]
    return rows[0] if rows else {"leader": False, "connected": False}


def bucket(op: dict) -> list:
    return ["id", "==", zlib.crc32(op["key"].encode()) % BUCKETS]


def mutate(op: dict, changes: list, *conditions: list) -> dict:
    return {"op": "mutate", "table": "bucket", "where": [bucket(op), *conditions], "mutations": changes}


def tick(op: dict) -> dict:
    """Makes a transaction a writing one, which goes through Raft."""
    return mutate(op, [["tick", "+=", 1]])


def entry(op: dict, value: Any) -> list:
    return ["map", [[op["key"], str(value)]]]


def replace(op: dict, value: Any, *conditions: list) -> dict:
    changes = [["map", "delete", ["set", [op["key"]]]], ["map", "insert", entry(op, value)]]
    return mutate(op, changes[:1] if value is None else changes, *conditions)


def select(op: dict) -> dict:
    if op["workload"] == "set":
        # Without the UUID, the server returns equal rows as one.
        return {"op": "select", "table": "element", "where": [["key", "==", op["key"]]],
                "columns": ["_uuid", "value"]}
    return {"op": "select", "table": "bucket", "where": [bucket(op)], "columns": ["map"]}


def require(condition: Any, error: str = "the node is behind") -> None:
    if not condition:
        raise Refused(error)


def read(op: dict) -> Any:
    is_local = READS == "leader" and all(state(op).values())
    result = transact(op, select(op)) if is_local else transact(op, select(op), tick(op))
    require(all(state(op).values()) if is_local else result[1]["count"])
    rows = result[0]["rows"]
    if op["workload"] == "set":
        return sorted(row["value"] for row in rows)
    return dict(rows[0]["map"][1]).get(op["key"])


def compare_and_set(op: dict, old: Any, new: Any) -> None:
    # An insertion leaves an entry that exists as it is.
    change = (mutate(op, [["map", "insert", entry(op, new)]]) if old is None
              else replace(op, new, ["map", "includes", entry(op, old)]))
    rows = transact(op, select(op), tick(op), change)[0]["rows"]
    require(rows)
    require(dict(rows[0]["map"][1]).get(op["key"]) == (None if old is None else str(old)), "mismatch")


def run(op: dict) -> Any:
    f, value = op["f"], op.get("value")
    if f == "setup":
        transact(op, {"op": "delete", "table": "bucket", "where": []},
                 *({"op": "insert", "table": "bucket", "row": {"id": i}} for i in range(BUCKETS)))
    elif f == "ready":
        require(all(state({**op, "node": node})["connected"] for node in op["nodes"]), "a node is joining")
    elif f == "status":
        return 1 if state(op)["leader"] else None
    elif f == "add":
        transact(op, {"op": "insert", "table": "element", "row": {"key": op["key"], "value": value}})
    elif f == "read":
        return read(op)
    elif f == "write":
        require(transact(op, tick(op), replace(op, value))[0]["count"])
    elif f == "cas":
        compare_and_set(op, *op["value"])
    else:
        raise Refused("unsupported")
    return value


for line in sys.stdin:
    request = json.loads(line)
    calls.clear()
    try:
        answer = {"type": "ok", "value": run(request)}
    except Refused as refusal:
        answer = {"type": "fail", "error": str(refusal)}
    except OSError as error:
        answer = {"type": "info" if calls else "fail", "error": str(error)}
        while links:
            links.popitem()[1].close()
    print(json.dumps({"id": request["id"], **answer, "calls": calls}), flush=True)
