"""The workload `revisions` on a key-value bucket of JetStream, which has neither ranges nor transactions.

A bucket is a stream with a subject for each key, and a revision is a message's number in it. A delete is a
message with a marker. This bucket is the system's one stream, which keeps every message. A bucket that NATS's
own clients create keeps at most 64 of each key.
"""
import base64
import collections
import contextlib
import socket
import threading
import time
import uuid
from typing import Any, Callable, Optional

from wire import Link, Reply

MARKER = {"KV-Operation": "DEL"}
POLL_SECONDS = 0.05
HEARTBEAT_SECONDS = 1

Call = Callable[..., dict]


def subject_of(op: dict, key: str) -> str:
    return f"$KV.ordeal.{op['key']}.{key}"


def entry_of(key: str, body: bytes, revision: Any) -> list:
    """Only a marker has no body."""
    return [key, body.decode(errors="replace") or None, int(revision)]


class Watch:
    """An ordered consumer. As in NATS's own clients, a missed message or heartbeat ends it."""

    def __init__(self, op: dict, link: Link, call: Call) -> None:
        self.first, self.end, revision = op["value"]
        self.node, self.link = op["node"], link
        self.events: collections.deque[list] = collections.deque()
        self.changed = threading.Condition()
        self.is_over = False
        self.revision = call(link, "$JS.API.STREAM.INFO.S")["state"]["last_seq"]
        config = {"deliver_subject": uuid.uuid4().hex, "filter_subject": subject_of(op, "*"),
                  "deliver_policy": "by_start_sequence", "opt_start_seq": revision or self.revision + 1,
                  "ack_policy": "none", "max_deliver": 1, "num_replicas": 1, "mem_storage": True,
                  "idle_heartbeat": HEARTBEAT_SECONDS * 10**9}
        call(link, "$JS.API.CONSUMER.CREATE.S", {"stream_name": "S", "config": config})
        link.socket.settimeout(3 * HEARTBEAT_SECONDS)
        link.socket.sendall(f"SUB {config['deliver_subject']} 2\r\n".encode())
        threading.Thread(target=self.receive, daemon=True).start()

    def receive(self) -> None:
        delivered = 0
        with contextlib.suppress(OSError, ValueError), self.link.socket:
            for words, message in self.link.messages():
                if words[2] != "2":
                    continue
                if message.status:
                    if int(message.headers.get("Nats-Last-Consumer", -1)) != delivered:
                        break
                    continue
                *_, revision, number, _, _ = words[3].split(".")
                delivered += 1
                if int(number) != delivered:
                    break
                self.add(entry_of(words[1].rpartition(".")[2], message.body, revision))
        with self.changed:
            self.is_over = True
            self.changed.notify()

    def add(self, event: list) -> None:
        if self.first <= event[0] and (self.end is None or event[0] < self.end):
            with self.changed:
                self.events.append(event)
                self.changed.notify()

    def take(self, seconds: float, until: Optional[int]) -> list:
        def is_enough() -> bool:
            return bool(self.events) and self.events[-1][2] >= (until or 0)

        with self.changed:
            self.changed.wait_for(lambda: self.is_over or is_enough(), seconds)
            if self.is_over and not is_enough():
                raise RuntimeError("the watch has ended")
            return [self.events.popleft() for _ in range(len(self.events))]

    def close(self) -> None:
        with contextlib.suppress(OSError):
            self.link.socket.shutdown(socket.SHUT_RDWR)


class Bucket:
    """`call` returns a reply of JetStream's API or raises its error, and `ask` returns any reply."""

    def __init__(self, call: Call, ask: Callable[..., Reply]) -> None:
        self.call, self.ask = call, ask
        self.watch: Optional[Watch] = None

    def get(self, link: Link, op: dict, key: str) -> list:
        wanted = {"last_by_subj": subject_of(op, key)}
        found = self.call(link, "$JS.API.STREAM.MSG.GET.S", wanted).get("message")
        return [None, [entry_of(key, base64.b64decode(found.get("data", "")), found["seq"])] if found else []]

    def stale_get(self, link: Link, op: dict, key: str) -> list:
        reply = self.ask(link, "$JS.API.DIRECT.GET.S", {"last_by_subj": subject_of(op, key)})
        if reply.status not in ("", "404"):
            raise RuntimeError(f"status {reply.status}")
        return [None, [] if reply.status else [entry_of(key, reply.body, reply.headers["Nats-Sequence"])]]

    def change(self, link: Link, op: dict) -> Any:
        if op["f"] == "put":
            return self.call(link, subject_of(op, op["value"][0]), op["value"][1])["seq"]
        return [self.call(link, subject_of(op, op["value"]), None, MARKER)["seq"], None]

    def open_watch(self, op: dict) -> int:
        if self.watch is not None:
            self.watch.close()
        self.watch = None
        self.watch = Watch(op, Link(op["nodes"][op["node"]], op["timeout_ms"] / 1000), self.call)
        return self.watch.revision

    def poll(self, link: Link, op: dict, if_error: dict) -> list:
        """A watch without news must not count as served while the stream has no leader."""
        until = op["value"]
        if until:
            self.get(link, op, "ping")
        if_error["type"] = "info"
        if self.watch is None:
            raise RuntimeError("no watch is open")
        events = self.watch.take(link.deadline - time.monotonic() if until else POLL_SECONDS, until)
        if_error["type"] = "fail"
        if not events and not until:
            self.get(link, op, "ping")
        return [None, events]
