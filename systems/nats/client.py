"""The client of JetStream. A set is a subject, and an element is a message.

Reads go to the stream's leader. Final reads go to the replica on the node that is asked.
"""
import base64
import json
import sys
from typing import Any, Optional

from wire import Link, NobodyListens, Reply

NO_MESSAGE = 10037
links: dict[str, Link] = {}
calls: list[dict] = []


class Refused(Exception):
    """The operation certainly did not take effect."""


def ask(link: Link, subject: str, body: Any) -> Reply:
    calls.append({"request": f"PUB {subject} {json.dumps(body)}"})
    reply = link.ask(subject, body)
    calls[-1]["reply"] = f"{reply.status} {reply.body.decode()}".strip()
    del calls[1:-8]  # A read makes one for each element.
    return reply


def call(link: Link, subject: str, body: Any = None) -> dict:
    reply = json.loads(ask(link, subject, body).body)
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


def run(op: dict, if_error: dict) -> Any:
    """Keeps in `if_error` the answer that is right if the next call fails."""
    address = op["nodes"][op["node"]]
    link = links[address] = links.get(address) or Link(address, op["timeout_ms"] / 1000)
    link.allow(op["timeout_ms"] / 1000)
    if op["f"] == "setup":
        stream = {"name": "S", "subjects": ["s.*"], "num_replicas": len(op["nodes"]), "allow_direct": True}
        return call(link, "$JS.API.STREAM.CREATE.S", stream) and None
    if op["f"] in ("status", "ready"):
        cluster = call(link, "$JS.API.STREAM.INFO.S")["cluster"]
        current = [replica for replica in cluster.get("replicas", []) if replica["current"]]
        if op["f"] == "ready" and len(current) + 1 < len(op["nodes"]):
            raise Refused("a replica has not caught up yet")
        return 1 if cluster.get("leader") == op["node"] else None
    if op["f"] == "read":
        return read(link, op)
    if op["f"] != "add":
        raise Refused("unsupported")
    if_error["type"] = "info"  # An error in place of the acknowledgement may come after the proposal.
    call(link, "s." + op["key"], op["value"])
    return op["value"]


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
    print(json.dumps({"id": request["id"], "calls": calls, **answer}), flush=True)
    calls.clear()
