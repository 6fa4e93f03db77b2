"""Registers in Vault's KV version 2 engine. A cas reads the secret, and writes it if it is unchanged."""
import functools
import http.client
import json
import shlex
import sys
from typing import Any, Optional

from api import call

calls: list[dict] = []


class Refused(Exception):
    """The operation certainly did not take effect."""


@functools.cache
def root_token() -> str:
    with open(sys.argv[1]) as file:
        return json.load(file)["root_token"]


def ask(op: dict, method: str, path: str, body: Any = None) -> Optional[dict]:
    """None: there is no such secret."""
    host, data = op["nodes"][op["node"]], " -d " + shlex.quote(json.dumps(body)) if body else ""
    token = f'-H "X-Vault-Token: $(jq -r .root_token {sys.argv[1]})"'
    calls.append({"command": f"curl -sSL -m 30 {token} -X {method} http://{host}:8200/v1/{path}{data}"})
    status, reply = call(host, method, path, body, root_token(), op["timeout_ms"] / 1000)
    calls[-1]["reply"] = f"{status} {json.dumps(reply)}"
    errors = reply.get("errors")
    if status == 404 and method == "GET" and not errors:
        return None
    # Another write has come first. That is no mismatch, because it may have stored the same value.
    if status == 400 and "check-and-set" in str(errors):
        raise Refused("the version has changed")
    # A 500 or a 503 may come after Raft has the entry. So may a 307: a standby redirects if forwarding fails.
    if status not in (200, 204):
        raise RuntimeError(f"{status} {errors}")
    return reply


def answer_of_cluster(op: dict) -> Optional[int]:
    if op["f"] == "status":
        return 1 if (ask(op, "GET", "sys/leader") or {}).get("is_self") else None
    if op["f"] == "ready":
        servers = (ask(op, "GET", "sys/storage/raft/configuration") or {})["data"]["config"]["servers"]
        if sum(server["voter"] for server in servers) < len(op["nodes"]):
            raise Refused("not all nodes vote yet")
        return None
    if "kv/" not in (ask(op, "GET", "sys/mounts") or {}):
        ask(op, "POST", "sys/mounts/kv", {"type": "kv", "options": {"version": "2"}})
    ask(op, "POST", "kv/data/first", {"data": {"v": 1}})  # A new engine refuses requests for a moment.
    return None


def run(op: dict, if_error: dict) -> Any:
    """Keeps in `if_error` the answer that is right if the next call fails."""
    if op["f"] in ("setup", "ready", "status"):
        return answer_of_cluster(op)
    if op["f"] not in ("read", "write", "cas"):
        raise Refused("unsupported")
    path = "kv/data/" + op["key"]
    body: dict = {"data": {"v": op.get("value")}}
    if op["f"] != "write":
        secret = ask(op, "GET", path)
        value = secret["data"]["data"]["v"] if secret else None
        if op["f"] == "read":
            return value
        if value != op["value"][0]:
            raise Refused("mismatch")
        version = secret["data"]["metadata"]["version"] if secret else 0
        body = {"data": {"v": op["value"][1]}, "options": {"cas": version}}
    if_error["type"] = "info"
    ask(op, "POST", path, body)
    return op["value"]


for line in sys.stdin:
    request = json.loads(line)
    answer: dict = {"type": "fail"}
    try:
        answer = {"type": "ok", "value": run(request, answer)}
    except (Refused, ConnectionRefusedError) as refusal:
        answer = {"type": "fail", "error": str(refusal)}
    except (OSError, http.client.HTTPException, RuntimeError, ValueError, KeyError) as problem:
        answer["error"] = str(problem)
    print(json.dumps({"id": request["id"], "calls": calls, **answer}), flush=True)
    calls.clear()
