"""The workload `revisions` on etcd. A bucket is a prefix of the keys."""
import base64
import contextlib
import http.client
import json
import queue
import socket
import threading
import time
from typing import Any, Optional

from . import etcd
from .base import Op, Refused, ServerError, seconds_of

POLL_SECONDS = 0.05


def key_of(op: Op, key: str) -> Op:
    return {"key": etcd.encode_key(f"{op['key']}/{key}")}


def range_of(op: Op, first: str, end: Optional[str]) -> Op:
    """The character 0 follows the slash, so that a range without an end stays in its bucket."""
    beyond = f"{op['key']}0" if end is None else f"{op['key']}/{end}"
    return {**key_of(op, first), "range_end": etcd.encode_key(beyond)}


def entry_of(stored: Op, is_delete: bool = False) -> list:
    key = base64.b64decode(stored["key"]).decode().rpartition("/")[2]
    value = None if is_delete else base64.b64decode(stored.get("value", "")).decode(errors="replace")
    return [key, value, int(stored["mod_revision"])]


def entries_in(reply: Op) -> list:
    return [entry_of(stored) for stored in reply.get("kvs", [])]


def revision_in(reply: Op) -> int:
    return int(reply["header"]["revision"])


def request_of(op: Op, f: str, key: str, *rest: Any) -> Op:
    if f == "put":
        return {"request_put": {**key_of(op, key), "value": etcd.encode(rest[0])}}
    if f == "delete":
        return {"request_delete_range": key_of(op, key)}
    return {"request_range": {**range_of(op, key, rest[0]), "limit": rest[1]} if rest else key_of(op, key)}


def result_of(response: Op) -> Any:
    if "response_delete_range" in response:
        return int(response["response_delete_range"].get("deleted", 0))
    return entries_in(response["response_range"]) if "response_range" in response else None


def compacted(op: Op) -> str:
    """A cluster that others use may compact without a request in the history, which the model would blame."""
    if "names" in op:
        raise RuntimeError("the revision is compacted")
    return "compacted"


class Watch:
    """A thread receives the responses, so that they arrive between two polls too."""

    def __init__(self, node: str, connection: etcd.Connection, stream: http.client.HTTPResponse) -> None:
        self.node, self.socket = node, connection.http.sock
        self.responses: queue.SimpleQueue[Op] = queue.SimpleQueue()
        self.end: Optional[Op] = None
        self.socket.settimeout(None)
        # A member that loses its power closes no connection. It resets this one only when something arrives.
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        for option, value in (socket.TCP_KEEPIDLE, 1), (socket.TCP_KEEPINTVL, 1), (socket.TCP_KEEPCNT, 120):
            self.socket.setsockopt(socket.IPPROTO_TCP, option, value)
        threading.Thread(target=self.receive, args=(connection, stream), daemon=True).start()

    def receive(self, connection: etcd.Connection, stream: http.client.HTTPResponse) -> None:
        with contextlib.suppress(OSError, ValueError, KeyError, http.client.HTTPException):
            for line in stream:
                self.responses.put(json.loads(line)["result"])
        self.responses.put({"canceled": True})
        connection.http.close()

    def close(self) -> None:
        with contextlib.suppress(OSError):
            self.socket.shutdown(socket.SHUT_RDWR)

    def take(self, seconds: float, until: Optional[int]) -> tuple[Optional[int], list]:
        """Returns the progress and the events that have arrived, or else the first within this time."""
        deadline = time.monotonic() + seconds
        progress: Optional[int] = None
        events: list = []
        while self.end is None:
            reached = max(progress or 0, events[-1][2] if events else 0)
            is_enough = reached >= (until or 1)
            # Later events would hide a notice that came too early.
            if is_enough and progress is not None:
                break
            try:
                response = self.responses.get(timeout=0 if is_enough else max(0, deadline - time.monotonic()))
            except queue.Empty:
                break
            if response.get("canceled"):
                self.end = response
            elif "events" in response:
                events += [entry_of(each["kv"], each.get("type") == "DELETE") for each in response["events"]]
            else:
                progress = revision_in(response)
        return progress, events


class Client(etcd.Client):
    SETTINGS = {"compaction": ["on", "off"], "progress": ["periodic", "requested"]}
    watch: Optional[Watch] = None

    def on_ping(self, op: Op) -> None:
        self.get(op, op["key"])

    def on_revisions_put(self, op: Op) -> int:
        return revision_in(self.ask(op, "kv/put", request_of(op, "put", *op["value"])["request_put"]))

    def on_revisions_delete(self, op: Op) -> list:
        reply = self.ask(op, "kv/deleterange", key_of(op, op["value"]))
        return [revision_in(reply), int(reply.get("deleted", 0))]

    def read_entries(self, op: Op, request: Op) -> list:
        is_local = self.settings["reads"] == "serializable" and not op.get("final")
        reply = self.ask(op, "kv/range", {"serializable": is_local, **request})
        return [revision_in(reply), entries_in(reply)]

    def on_revisions_get(self, op: Op) -> list:
        return self.read_entries(op, key_of(op, op["value"]))

    def on_revisions_stale_get(self, op: Op) -> list:
        return self.read_entries(op, {**key_of(op, op["value"]), "serializable": True})

    def on_revisions_range(self, op: Op) -> list:
        first, end, limit = op["value"]
        return self.read_entries(op, {**range_of(op, first, end), "limit": limit})

    def on_revisions_range_at(self, op: Op) -> Any:
        first, end, limit, revision = op["value"]
        try:
            return self.read_entries(op, {**range_of(op, first, end), "limit": limit, "revision": revision})
        except ServerError as error:
            if not error.is_among(["has been compacted"]):
                raise
            return compacted(op)

    def on_revisions_transaction(self, op: Op) -> list:
        conditions, then, otherwise = op["value"]
        reply = self.ask(op, "kv/txn", {
            "compare": [{**key_of(op, key), "target": "MOD", "result": "EQUAL", "mod_revision": revision}
                        for key, revision in conditions],
            "success": [request_of(op, *step) for step in then],
            "failure": [request_of(op, *step) for step in otherwise]})
        results = [result_of(response) for response in reply.get("responses", [])]
        return [revision_in(reply), int(reply.get("succeeded", False)), results]

    def on_revisions_compact(self, op: Op) -> int:
        if self.settings["compaction"] == "off":
            raise Refused("unsupported")
        try:
            if op["value"] > 1:  # Nothing precedes the first revision.
                self.ask(op, "kv/compaction", {"revision": op["value"]})
        except ServerError as error:
            if not error.is_among(["has been compacted"]):
                raise
        return op["value"]

    def on_revisions_defragment(self, op: Op) -> None:
        self.ask(op, "maintenance/defragment", {})

    def on_revisions_watch(self, op: Op) -> int:
        if self.watch is not None:
            self.watch.close()
        self.watch = None
        first, end, revision = op["value"]
        watched = {**range_of(op, first, end), "start_revision": revision, "progress_notify": True}
        requests = [{"create_request": watched}]
        if self.settings["progress"] == "requested":
            requests.append({"progress_request": {}})
        connection = self.connect(op)
        stream = self.send(op, connection, "watch", "".join(map(json.dumps, requests)))
        created = etcd.reply_in(stream.status, stream.readline().decode())
        self.note_reply(json.dumps(created))
        if "result" not in created or created["result"].get("canceled"):
            raise Refused(f"the watch was not created: {created}")
        self.watch = Watch(op["node"], connection, stream)
        return revision_in(created["result"])

    def require_service(self, op: Op, seconds: float) -> None:
        """A member that is cut off has no news for a watch either, and that must not count as served."""
        try:
            self.on_ping({**op, "node": op["asked"], "timeout_ms": seconds * 1000})
        except (OSError, ServerError, http.client.HTTPException) as error:
            raise Refused(f"no news, and the member does not serve: {error}") from error

    def on_revisions_poll(self, op: Op) -> Any:
        if self.watch is None:
            raise RuntimeError("no watch is open")
        op["asked"], until = self.watch.node, op["value"]
        if until:
            self.require_service(op, seconds_of(op) / 2)
        progress, events = self.watch.take(seconds_of(op) / 2 if until else POLL_SECONDS, until)
        has_news = progress is not None or bool(events)
        if self.watch.end is not None and (until or not has_news):
            if "compact_revision" not in self.watch.end:
                raise RuntimeError(f"the watch has ended. {self.watch.end.get('cancel_reason', '')}")
            return compacted(op)
        if not has_news and not until:
            self.require_service(op, seconds_of(op) - POLL_SECONDS)
        self.calls[:] = [{"request": "the next responses of the watch", "reply": json.dumps(events)}]
        return [progress, events]
