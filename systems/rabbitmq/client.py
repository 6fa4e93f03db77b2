"""The client of RabbitMQ: durable queues, persistent messages, publisher confirms, and acknowledgements."""
import json
import signal
import sys
from typing import Any

import amqp

QUEUE_TYPE = sys.argv[1]
# The lock is the only message of this queue. Its holder has received it, and rejects it to release the lock.
# It stands for every key of the workload `mutex`, so only a plan with one key sees every overlap.
LOCK = "lock"
PERSISTENT = 2
calls: list[dict] = []


class Refused(Exception):
    """The operation certainly did not take effect."""


class Expired(Exception):
    """Not an OSError, because the library retries after some of those."""


class Session:
    """One connection. When it closes, the broker takes back the messages that it has not acknowledged."""

    def __init__(self, address: str) -> None:
        self.connection = amqp.Connection(address, confirm_publish=True)
        self.connection.connect()
        self.channel = self.connection.channel()
        self.declared: set[str] = set()

    def declare(self, queue: str) -> None:
        if queue not in self.declared:
            self.channel.queue_declare(queue, durable=True, auto_delete=False,
                                       arguments={"x-queue-type": QUEUE_TYPE})
            self.declared.add(queue)

    def publish(self, queue: str, body: str) -> None:
        # A message that reaches no queue is confirmed too. `mandatory` turns that into an error.
        calls.append({"request": f"basic.publish to {queue}, persistent and mandatory: {body}"})
        self.channel.basic_publish(amqp.Message(body, delivery_mode=PERSISTENT), routing_key=queue,
                                   mandatory=True)
        calls[-1]["reply"] = "basic.ack"

    def get(self, queue: str) -> Any:
        calls.append({"request": f"basic.get from {queue}"})
        message = self.channel.basic_get(queue)
        calls[-1]["reply"] = "basic.get-empty" if message is None else f"basic.get-ok: {message.body}"
        return message


sessions: dict[str, Session] = {}
held: dict[int, tuple[Session, int]] = {}  # by the owner: where the lock was received, and its delivery tag


def session_at(address: str) -> Session:
    if address not in sessions:
        sessions[address] = Session(address)
    return sessions[address]


def release(owner: int, if_error: dict) -> int:
    if owner not in held:
        raise Refused("mismatch")
    session, tag = held.pop(owner)
    if_error["type"] = "info"
    if session not in sessions.values():
        raise ConnectionError("the lock's connection was closed")
    session.channel.basic_reject(tag, requeue=True)
    return owner


def run(op: dict, if_error: dict) -> Any:
    """Keeps in `if_error` the answer that is right if the next call fails."""
    f, key = op["f"], op.get("key", "")
    if f == "release":
        return release(op["value"], if_error)
    if f == "ready":  # A queue gets replicas only on the nodes that have joined, which know the lock's queue.
        for address in op["nodes"].values():
            session_at(address).channel.queue_declare(LOCK, passive=True)
        return None
    session = session_at(op["nodes"]["n1" if f == "setup" else op["node"]])
    if f in ("status", "ping"):
        session.channel.basic_qos(0, 0, False)
        return None  # Each queue has a leader of its own.
    session.declare(key if f in ("enqueue", "dequeue") else LOCK)
    if f == "setup":
        session.channel.queue_purge(LOCK)
        return session.publish(LOCK, "")
    if f == "enqueue":
        if_error["type"] = "info"  # Even after basic.nack, the message may be in the queue.
        session.publish(key, str(op["value"]))
        return op["value"]
    if f == "dequeue":
        message = session.get(key)
        if message is None:
            return None
        if_error.update(type="ok", value=int(message.body))
        session.channel.basic_ack(message.delivery_tag)
        return int(message.body)
    if f == "acquire":
        message = session.get(LOCK)
        if message is None:
            raise Refused("mismatch")
        held[op["value"]] = session, message.delivery_tag
        return op["value"]
    raise Refused("unsupported")


def expire(*_: Any) -> None:
    raise Expired("no answer in time")


signal.signal(signal.SIGALRM, expire)
for line in sys.stdin:
    request = json.loads(line)
    answer: dict = {"type": "fail"}
    try:
        try:
            signal.setitimer(signal.ITIMER_REAL, request["timeout_ms"] / 1000)
            result = run(request, answer)
        finally:
            signal.setitimer(signal.ITIMER_REAL, 0)
        answer = {"type": "ok", "value": result}
    except Refused as refusal:
        answer["error"] = str(refusal)
    except (Expired, OSError, amqp.AMQPError, amqp.exceptions.MessageNacked) as problem:
        if answer["type"] != "ok":
            answer["error"] = f"{type(problem).__name__}: {problem}"
        while sessions:
            sessions.popitem()[1].connection.collect()
    print(json.dumps({"id": request["id"], "calls": calls, **answer}), flush=True)
    calls.clear()
