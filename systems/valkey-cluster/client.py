"""Asks the requested node, and follows its redirects to the owner of the key."""
import json
import shlex
import sys
from typing import Any

from resp import Connection, ServerError

CAS = """if (redis.call('GET', KEYS[1]) or 'None') ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[2]) return 1"""
CHANGES = {"register": "SET", "set": "SADD", "counter": "INCRBY"}
# The server says these in place of running the command.
REFUSALS = ("ASK ", "TRYAGAIN ", "CLUSTERDOWN ", "LOADING ", "MISCONF ", "OOM ", "BUSY ")
REDIRECTS_MAX = 3
connections: dict[str, Connection] = {}
calls: list[dict] = []


class Refused(Exception):
    """The operation certainly did not take effect."""


def ask(op: dict, node: str, *words: object) -> Any:
    host, seconds = op["nodes"][node], op["timeout_ms"] / 1000
    try:
        # It is put back only after a whole reply.
        connection = connections.pop(host, None) or Connection(host, seconds)
    except OSError as error:
        raise Refused(f"no connection: {error}") from error
    connection.socket.settimeout(seconds)
    calls.append({"command": shlex.join(["valkey-cli", "-h", host, *map(str, words)])})
    try:
        reply = connection.ask(*words)
        calls[-1]["reply"] = str(reply)[:2000]
    except ServerError as error:
        calls[-1]["reply"] = str(error)
        connections[host] = connection
        raise Refused(error) if str(error).startswith(REFUSALS) else error
    connections[host] = connection
    return reply


def ask_owner(op: dict, answer: dict, *words: object) -> Any:
    names = {host: node for node, host in op["nodes"].items()}
    for _ in range(REDIRECTS_MAX + 1):
        try:
            return ask(op, answer["node"], *words)
        except ServerError as error:
            if not str(error).startswith("MOVED "):
                raise
            owner = str(error).split()[2].rpartition(":")[0]
        if owner not in names:
            raise Refused(f"redirected to the unknown address {owner}")
        answer["node"] = names[owner]
    raise Refused("too many redirects")


def run(op: dict, answer: dict) -> Any:
    """Keeps in `answer` the node that was asked last."""
    f, key, value, workload = op["f"], op.get("key"), op.get("value"), op.get("workload")
    if f in ("ready", "status"):
        for node in op["nodes"] if f == "ready" else [op["node"]]:
            if "cluster_state:ok" not in ask(op, node, "CLUSTER", "INFO"):
                raise Refused(f"{node} says that the cluster is down")
        return None  # No node leads, because each owns a part of the keys.
    if f == "read" and workload == "set":
        return [int(element) for element in ask_owner(op, answer, "SMEMBERS", key)]
    if f == "read":
        return ask_owner(op, answer, "GET", key) or (0 if workload == "counter" else None)
    if f in ("write", "add"):
        ask_owner(op, answer, CHANGES[op["workload"]], key, value)
    elif f != "cas":
        raise Refused("unsupported")
    elif not ask_owner(op, answer, "EVAL", CAS, 1, key, *op["value"]):
        raise Refused("mismatch")
    return value


for line in sys.stdin:
    request = json.loads(line)
    outcome = {"id": request["id"], "node": request["node"]}
    try:
        outcome.update(value=run(request, outcome), type="ok")
    except (Refused, ServerError, OSError) as problem:
        outcome.update(type="fail" if isinstance(problem, Refused) else "info", error=str(problem))
    print(json.dumps({**outcome, "calls": calls}), flush=True)
    calls.clear()
