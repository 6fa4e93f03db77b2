"""The client of Redis behind Sentinel: asks the Sentinel of its node who the master is, and talks to that one."""
import contextlib
import json
import shlex
import socket
import sys
from typing import Optional

CAS = """local found = redis.call('get', KEYS[1])
if found == ARGV[1] then redis.call('set', KEYS[1], ARGV[2]) return 1 end return 0"""
# Said before anything was done.
REFUSALS = ("READONLY", "NOREPLICAS", "LOADING", "MASTERDOWN", "MISCONF", "OOM")
WAIT_FOR = int(sys.argv[1]) if sys.argv[1:] else 0
connections = {}
node_by_name: dict = {}
calls: list[dict] = []


class Refused(Exception):
    """It surely did not happen, and never will."""


class Connection:
    def __init__(self, host, port, seconds):
        try:
            self.socket = socket.create_connection((host, port), seconds)
        except ConnectionRefusedError as error:
            raise Refused("connection refused") from error
        self.file = self.socket.makefile("rb")

    def call(self, *words):
        words = [str(word).encode() for word in words]
        self.socket.sendall(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in words))
        return self.reply()

    def reply(self):
        line = self.file.readline()
        if not line.endswith(b"\r\n"):
            raise ConnectionError("the connection was closed")
        kind, rest = line[:1], line[1:-2].decode()
        if kind == b"-":
            raise (Refused if rest.startswith(REFUSALS) else RuntimeError)(rest)
        if kind == b"+":
            return rest
        if kind == b":":
            return int(rest)
        if int(rest) < 0:
            return None
        if kind == b"*":
            return [self.reply() for _ in range(int(rest))]
        return self.file.read(int(rest) + 2)[:-2].decode()


def call(op, host, port, *words):
    """On a connection that is kept while it works."""
    connection = connections.pop((host, port), None) or Connection(host, port, op["timeout_ms"] / 1000)
    calls.append({"command": shlex.join(map(str, ["redis-cli", "-h", host, "-p", port, *words]))})
    try:
        answer = connection.call(*words)
        calls[-1]["reply"] = str(answer)[:2000]
    except Refused as refusal:
        calls[-1]["reply"] = str(refusal)
        connections[host, port] = connection
        raise
    connections[host, port] = connection
    return answer


def node_called(op: dict, host: str) -> Optional[str]:
    """On Kubernetes, the master goes by a DNS name that only pods resolve. Each node knows its own."""
    for node, address in op["nodes"].items():
        if address == host:
            return node
    if host not in node_by_name:
        for node, address in op["nodes"].items():
            if node not in node_by_name.values():
                with contextlib.suppress(OSError, Refused, RuntimeError):
                    node_by_name[call(op, address, 6379, "config", "get", "replica-announce-ip")[1]] = node
    return node_by_name.get(host)


def require_failover(op: dict) -> None:
    """A Sentinel learns of the replicas from the master, which it asks only every ten seconds."""
    others = len(op["nodes"]) - 1
    for node, host in op["nodes"].items():
        replicas = [dict(zip(*[iter(each)] * 2)) for each in call(op, host, 26379, "sentinel", "replicas", "ordeal")]
        if sum(each["master-link-status"] == "ok" for each in replicas) < others:
            raise Refused(f"the Sentinel of {node} does not know every replica yet")
        if len(call(op, host, 26379, "sentinel", "sentinels", "ordeal")) < others:
            raise Refused(f"the Sentinel of {node} does not know the other Sentinels yet")


def run(op):
    f, key, value = op["f"], op.get("key"), op.get("value")
    own = op["nodes"][op["node"]]
    if f == "ready":
        return require_failover(op)
    if f == "status":
        role = call(op, own, 6379, "role")[0]
        epoch = dict(zip(*[iter(call(op, own, 26379, "sentinel", "master", "ordeal"))] * 2))["config-epoch"]
        return int(epoch) + 1 if role == "master" else None
    try:
        master = call(op, own, 26379, "sentinel", "get-master-addr-by-name", "ordeal")
    except Exception as error:  # nothing was asked of Redis itself yet
        raise Refused(f"no master known: {error}") from error
    op["asked"] = node_called(op, master[0])

    def ask(*words):
        return call(op, op["nodes"].get(op["asked"], master[0]), int(master[1]), *words)

    if f == "read" and op.get("workload") != "set":
        found = ask("get", key)
        return None if found is None else int(found)
    if f == "write":
        ask("set", key, value)
    elif f == "cas":
        if ask("eval", CAS, 1, key, *value) != 1:
            raise Refused("mismatch")
    elif f == "add":
        ask("sadd", key or "elements", value)
    elif f == "read":
        return sorted(int(element) for element in ask("smembers", key or "elements"))
    else:
        raise Refused("unsupported")
    try:  # The write has happened, so neither too few replicas nor a refusal of WAIT makes it a failure.
        if WAIT_FOR and ask("wait", WAIT_FOR, op["timeout_ms"] // 2) < WAIT_FOR:
            raise RuntimeError("too few replicas acknowledged the write")
    except Refused as refusal:
        raise RuntimeError(str(refusal)) from refusal
    return value


for line in sys.stdin:
    op = json.loads(line)
    answer = {"id": op["id"]}
    try:
        answer.update(type="ok", value=run(op))
    except Refused as error:
        answer.update(type="fail", error=str(error))
    except Exception as error:  # nobody knows whether it happened
        answer.update(type="info", error=f"{type(error).__name__}: {error}")
    if op.get("asked"):
        answer["node"] = op["asked"]
    print(json.dumps({**answer, "calls": calls}), flush=True)
    calls.clear()
