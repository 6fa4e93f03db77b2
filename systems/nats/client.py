"""The client of JetStream. A set is a subject, and an element is a message.

Reads go to the stream's leader. Final reads go to the replica on the node that is asked.
bucket.py has the operations on a key-value bucket.
"""
import base64
import json
import sys
from typing import Any, Optional

import bucket
from wire import Link, NobodyListens, Reply

NO_MESSAGE = 10037
links: dict[str, Link] = {}
calls: list[dict] = []


class Refused(Exception):
    """The operation certainly did not take effect."""


def ask(link: Link, subject: str, body: Any, headers: Optional[dict] = None) -> Reply:
    calls.append({"request": f"PUB {subject} {json.dumps(body)}"})
    reply = link.ask(subject, body, headers)
    calls[-1]["reply"] = f"{reply.status} {reply.body.decode()}".strip()
    del calls[1:-8]  # A read makes one for each element.
    return reply


def call(link: Link, subject: str, body: Any = None, headers: Optional[dict] = None) -> dict:
    reply = json.loads(ask(link, subject, body, headers).body)
    if "error" in reply and reply["error"].get("err_code") != NO_MESSAGE:
        raise RuntimeError(reply["error"]["description"])
    return reply


def from_leader(link: Link, wanted: dict) -> Optional[tuple[int, bytes]]:
    message = call(link, "$JS.API.STREAM.MSG.GET.S", wanted).get("message")
    return (message["seq"], base64.b64decode(message["data"])) if message else None


def from_replica(link: Link, wanted: dict) -> Optional[tuple[int, bytes]]:
    reply = ask(link, "$JS.API.DIRECT.GET.S", wanted)
    if reply.status not in ("", "404"):
        raise RuntimeError(f"status {reply.status}")
    return None if reply.status else (int(reply.headers["Nats-Sequence"]), reply.body)


def read(link: Link, op: dict) -> list[int]:
    fetch = from_replica if op.get("final") else from_leader
    elements, position = [], 1
    while found := fetch(link, {"seq": position, "next_by_subj": "s." + op["key"]}):
        position = found[0] + 1
        elements.append(int(found[1]))
    return elements


def run_on_bucket(link: Link, op: dict, if_error: dict) -> Any:
    if op["f"] in ("get", "ping"):
        return values.get(link, op, op["value"] or "ping")
    if op["f"] == "stale-get":
        return values.stale_get(link, op, op["value"])
    if op["f"] == "watch":
        return values.open_watch(op)
    if op["f"] == "poll":
        return values.poll(link, op, if_error)
    if op["f"] not in ("put", "delete"):
        raise Refused("unsupported")
    if_error["type"] = "info"
    return values.change(link, op)


def run(op: dict, if_error: dict) -> Any:
    """Keeps in `if_error` the answer that is right if the next call fails."""
    if op["f"] == "poll" and values.watch is not None:
        op["node"] = values.watch.node
    address = op["nodes"][op["node"]]
    link = links[address] = links.get(address) or Link(address, op["timeout_ms"] / 1000)
    link.allow(op["timeout_ms"] / 1000)
    if op["f"] == "setup":
        stream = {"name": "S", "subjects": ["s.*", "$KV.ordeal.>"], "num_replicas": len(op["nodes"]),
                  "allow_direct": True}
        return call(link, "$JS.API.STREAM.CREATE.S", stream) and None
    if op["f"] in ("status", "ready"):
        cluster = call(link, "$JS.API.STREAM.INFO.S")["cluster"]
        current = [replica for replica in cluster.get("replicas", []) if replica["current"]]
        if op["f"] == "ready" and len(current) + 1 < len(op["nodes"]):
            raise Refused("a replica has not caught up yet")
        return 1 if cluster.get("leader") == op["node"] else None
    if op["workload"] == "revisions":
        return run_on_bucket(link, op, if_error)
    if op["f"] == "read":
        return read(link, op)
    if op["f"] != "add":
        raise Refused("unsupported")
    if_error["type"] = "info"  # An error in place of the acknowledgement may come after the proposal.
    call(link, "s." + op["key"], op["value"])
    return op["value"]


values = bucket.Bucket(call, ask)
for line in sys.stdin:
    request = json.loads(line)
    answer: dict = {"type": "fail"}
    try:
        answer = {"type": "ok", "value": run(request, answer)}
    except (Refused, NobodyListens) as refusal:
        answer = {"type": "fail", "error": str(refusal)}
    except (OSError, RuntimeError, ValueError, KeyError) as problem:
        answer["error"] = f"{type(problem).__name__}: {problem}"
        links.clear()  # A timeout may have cut a reply in two.
    print(json.dumps({"id": request["id"], "node": request["node"], "calls": calls, **answer}), flush=True)
    calls.clear()
