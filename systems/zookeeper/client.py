"""ZooKeeper for Ordeal. A register is a znode, and a set is the children of one."""
import json
import logging
import socket
import sys
import threading
from typing import Any, Optional

from kazoo import exceptions
from kazoo.client import KazooClient

logging.disable()
reads, setup = sys.argv[1:3]
session: Any = None
calls: list[dict] = []


class Refused(Exception):
    """The operation certainly did not take effect."""


def status(op: dict) -> Optional[int]:
    with socket.create_connection((op["nodes"][op["node"]], 2181), op["timeout_ms"] / 1000) as connection:
        connection.sendall(b"srvr")
        said = dict(line.strip().split(": ", 1) for line in connection.makefile() if ": " in line)
    if "Mode" not in said:
        raise Refused("not serving")
    return None if said["Mode"] == "follower" else int(said["Zxid"], 16) >> 32 or 1


def close(old: Any) -> None:
    old.stop()
    old.close()


def forget_session() -> None:
    global session
    if session:  # Closing waits for the server, which may be down.
        threading.Thread(target=close, args=[session], daemon=True).start()
    session = None


def run(op: dict) -> Any:
    global session
    f, path, value, timeout = op["f"], f"/{op.get('key')}", op.get("value", []), op["timeout_ms"] / 1000
    if f == "status":
        return status(op)
    if f == "ready":  # A server has a mode only once it has caught up with the leader.
        return [status(dict(op, node=node)) for node in op["nodes"]]
    if f not in ("read", "write", "cas", "add") and not (f == "setup" and setup == "yes"):
        raise Refused("unsupported")
    if not (session and session.connected):
        forget_session()
        session = KazooClient(op["nodes"][op["node"]] + ":2181", timeout=30)
        if not session.start_async().wait(timeout):
            raise Refused("not connected")

    def wait(name: str, *arguments: Any) -> Any:
        calls.append({"request": f"{name}{arguments}"})
        result = getattr(session, name + "_async")(*arguments).get(timeout=timeout)
        calls[-1]["reply"] = str(result)[:2000]
        return result

    if f == "setup" or (f == "read" and (reads == "quorum" or op.get("final"))):
        wait("set", "/", b"")
    elif f == "read" and reads == "sync":
        wait("sync", path)
    if f == "setup":
        return None
    if f == "read":
        try:
            if op["workload"] == "set":
                return [int(child) for child in wait("get_children", path)]
            return int(wait("get", path)[0] or 0) or None
        except exceptions.NoNodeError:
            return [] if op["workload"] == "set" else None
    try:
        wait("create", path)
    except exceptions.NodeExistsError:
        pass  # That refusal came through the leader too, so a read that follows it is current.
    if f == "write":
        wait("set", path, b"%d" % value)
    elif f == "add":
        wait("create", f"{path}/{value}")
    else:
        held, stat = wait("get", path)
        if (int(held or 0) or None) != value[0]:
            raise Refused("mismatch")
        try:
            wait("set", path, b"%d" % value[1], stat.version)
        except exceptions.BadVersionError:
            raise Refused("BadVersion") from None
    return value


for line in sys.stdin:
    request = json.loads(line)
    try:
        answer = {"type": "ok", "value": run(request)}
    except Refused as refusal:
        answer = {"type": "fail", "error": str(refusal)}
    except Exception as error:
        answer = {"type": "fail" if request["f"] in ("read", "status") else "info",
                  "error": type(error).__name__}
        forget_session()
    print(json.dumps({"id": request["id"], "calls": calls, **answer}), flush=True)
    calls.clear()
