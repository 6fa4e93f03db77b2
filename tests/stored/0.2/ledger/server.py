"""An in-memory store that applies one line of JSON at a time."""
import contextlib
import json
import os
import signal
import socketserver
import sys
import threading
import time

mutex = threading.Lock()
data, counters, owners = {}, {}, {}


class Mismatch(Exception):
    """A condition does not hold. The argument is the answer's value."""


def require(condition, value=None):
    if not condition:
        raise Mismatch(value)


def register(f, key, value):
    if f == "read":
        return data.get(key)
    if f == "cas":
        require(data.get(key) == value[0])
    data[key] = value[1] if f == "cas" else value
    return value


def transaction(f, key, steps):
    if f != "txn":
        return register(f, key, steps)
    for step in steps:
        verb, name, value = step
        if verb == "r":
            step[2] = data.get(name)
        else:
            data[name] = value if verb == "w" else data.get(name, []) + [value]
    return steps


def bank(f, key, value):
    balances = data.setdefault(key, {})
    if f == "read":
        return [balances.get(account, 100) for account in value or []]
    require(balances.get(value["from"], 100) >= value["amount"])
    for account, sign in (value["from"], -1), (value["to"], 1):
        balances[account] = balances.get(account, 100) + sign * value["amount"]
    return value


def elements(f, key, value):
    present = data.setdefault(key, set())
    if f == "read":
        return sorted(
            present if value is None else present.intersection(value)
        )
    (present.add if f == "add" else present.discard)(value)
    return value


def counter(f, key, value):
    if f == "read":
        return data.get(key, 0)
    data[key] = data.get(key, 0) + (1 if f == "generate" else value)
    return data[key] if f == "generate" else value


def queue(f, key, value):
    waiting = data.setdefault(key, [])
    if f == "dequeue":
        return waiting.pop(0) if waiting else None
    waiting.append(value)
    return value


def lock(f, key, value, token, ttl_ms):
    if f in ("read", "write"):
        highest = counters.get(("resource", key), 0)
        require(
            token == 0
            or (token > highest if f == "read" else token == highest),
            highest,
        )
        counters["resource", key] = max(token, highest)
        return register(f, key, value)
    if f == "advance":
        counters[key] = max(token, counters.get(key, 0))
        return None
    owner, expiry = owners.get(key, (None, 0))
    held = time.monotonic() < expiry
    require(not held if f == "acquire" else held and owner == value)
    owners[key] = (
        value,
        0 if f == "release" else time.monotonic() + ttl_ms / 1000,
    )
    counters[key] = counters.get(key, 0) + (f == "acquire")
    return counters[key] if f == "acquire" else None


WORKLOADS = {
    "bank": bank,
    "set": elements,
    "crdt-set": elements,
    "crdt-map": elements,
    "counter": counter,
    "crdt-counter": counter,
    "unique-ids": counter,
    "queue": queue,
}


def answer(op):
    try:
        if op["f"] in ("setup", "status"):
            return {"type": "ok"}
        if op["workload"] == "lock":
            return {
                "type": "ok",
                "value": lock(
                    op["f"], op["key"], op["value"], op["token"], op["ttl_ms"]
                ),
            }
        return {
            "type": "ok",
            "value": WORKLOADS.get(op["workload"], transaction)(
                op["f"], op["key"], op["value"]
            ),
        }
    except Mismatch as mismatch:
        return {"type": "fail", "error": "mismatch", "value": mismatch.args[0]}


class Connection(socketserver.StreamRequestHandler):
    def handle(self):
        with contextlib.suppress(ConnectionError):
            for line in self.rfile:
                with mutex:
                    text = json.dumps(answer(json.loads(line)))
                self.wfile.write(text.encode() + b"\n")


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 128


def stop(*_):
    print("stopped by USR2", flush=True)
    os._exit(0)


signal.signal(signal.SIGUSR2, stop)
Server((sys.argv[1], 7070), Connection).serve_forever()
