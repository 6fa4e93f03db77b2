"""The client of etcd's lock service, by its JSON gateway. Each lock has a lease of its own."""
import base64
import contextlib
import json
import sys
import threading
import time
import urllib.request
from typing import Any

GUARDS_WRITES = sys.argv[1] == "yes"
RENEWS_WHILE_WAITING = sys.argv[2] == "always"
LEASE_SECONDS = 2
WORK_SECONDS = 0.1
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))
calls: list[dict] = []


class Refused(Exception):
    """The operation certainly did not take effect."""


def encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def call(op: dict, path: str, seconds: float = 0, **body: Any) -> dict:
    url = f"http://{op['nodes'][op['node']]}:2379/v3/{path}"
    limit = seconds or max(0.01, op["deadline"] - time.monotonic())
    made = {"command": f"curl -sS -m 9 {url} -d '{json.dumps(body)}'"}
    if threading.current_thread() is threading.main_thread():
        calls.append(made)
    with OPENER.open(url, json.dumps(body).encode(), limit) as reply:
        made["reply"] = reply.readline().decode()
    return json.loads(made["reply"])


class Lock:
    def __init__(self, op: dict) -> None:
        """Waits for the lock. If that fails, its lease is left to expire."""
        self.op, self.done = op, threading.Event()
        self.lease = call(op, "lease/grant", TTL=LEASE_SECONDS)["ID"]
        renewal = threading.Thread(target=self.renew, daemon=True)
        if RENEWS_WHILE_WAITING:
            renewal.start()
        try:
            self.key = call(op, "lock/lock", name=encode("lock-" + op["key"]), lease=self.lease)["key"]
        except Exception:
            self.done.set()
            raise
        if not RENEWS_WHILE_WAITING:
            renewal.start()

    def renew(self) -> None:
        while not self.done.is_set():
            with contextlib.suppress(OSError, ValueError):
                call(self.op, "lease/keepalive", LEASE_SECONDS, ID=self.lease)
            self.done.wait(LEASE_SECONDS / 4)

    def release(self) -> None:
        self.done.set()
        with contextlib.suppress(OSError):
            call(self.op, "lease/revoke", 1, ID=self.lease)


held: dict[int, Lock] = {}  # by the owner


def read(op: dict) -> list:
    found = call(op, "kv/range", key=encode(op["key"])).get("kvs")
    return json.loads(base64.b64decode(found[0]["value"])) if found else []


def add(op: dict, if_error: dict) -> None:
    lock = Lock(op)
    try:
        elements = read(op) + [op["value"]]
        time.sleep(WORK_SECONDS)
        still_held = {"key": lock.key, "target": "VERSION", "result": "GREATER", "version": 0}
        write = {"request_put": {"key": encode(op["key"]), "value": encode(json.dumps(elements))}}
        if_error["type"] = "info"
        if not call(op, "kv/txn", compare=[still_held] * GUARDS_WRITES, success=[write]).get("succeeded"):
            raise Refused("the lock was lost")
    finally:
        lock.release()


def run(op: dict, if_error: dict) -> Any:
    """Keeps in `if_error` the answer that is right if the next call fails."""
    if op["f"] in ("read", "ping"):
        return read(op)
    if op["f"] == "status":
        status = call(op, "maintenance/status")
        return int(status["raftTerm"]) if status.get("leader") == status["header"]["member_id"] else None
    if op["f"] == "add":
        add(op, if_error)
    elif op["f"] == "acquire":
        if_error["type"] = "info"
        held[op["value"]] = Lock(op)
    elif op["f"] == "release" and op["value"] in held:
        held.pop(op["value"]).release()
    else:
        raise Refused("mismatch" if op["f"] == "release" else "unsupported")
    return op["value"]


for line in sys.stdin:
    request = json.loads(line)
    request["deadline"] = time.monotonic() + request["timeout_ms"] / 1000
    answer: dict = {"type": "fail"}
    try:
        answer = {"type": "ok", "value": run(request, answer)}
    except Refused as refusal:
        answer = {"type": "fail", "error": str(refusal)}
    except Exception as problem:
        answer["error"] = f"{type(problem).__name__}: {problem}"
    print(json.dumps({"id": request["id"], "calls": calls, **answer}), flush=True)
    calls.clear()
