"""Carries the requests of Ordeal's lock client to one Redis server. Majorities, validity and retries are not its business."""
import json
import socket
import sys

LOCKS, RESOURCE = 6379, 6380
# Each script answers {1, value}, or {0, value} when its condition does not hold. `false` stands for no value: a shorter
# reply would be as small as a TCP handshake, and get through a one-way partition.
NAMES = """local key, counter, value, token, ttl = KEYS[1], KEYS[2], ARGV[1], tonumber(ARGV[2]), ARGV[3]
local highest = tonumber(redis.call('get', counter) or 0)
"""
IF_OWNER = "if redis.call('get', key) ~= value then return {0, false} end "
SCRIPTS = {
    "acquire": (LOCKS, """if not redis.call('set', key, value, 'NX', 'PX', ttl) then return {0, false} end
                          return {1, redis.call('incr', counter)}"""),
    "extend": (LOCKS, IF_OWNER + "return {redis.call('pexpire', key, ttl), false}"),
    "release": (LOCKS, IF_OWNER + "return {redis.call('del', key), false}"),
    "advance": (LOCKS, "if token > highest then redis.call('set', counter, token) end return {1, false}"),
    "read": (RESOURCE, """if token > 0 then
                            if token <= highest then return {0, highest} end
                            redis.call('set', counter, token)
                          end
                          return {1, redis.call('get', key)}"""),
    "write": (RESOURCE, """if token > 0 and token ~= highest then return {0, highest} end
                           redis.call('set', key, value)
                           return {1, false}"""),
}
connections = {}


def read_reply(stream):
    line = stream.readline()
    if not line.endswith(b"\r\n"):
        raise ConnectionError("the connection was closed")
    kind, rest = line[:1], line[1:-2].decode()
    if kind == b"-":
        raise RuntimeError(rest)
    if kind == b"*":
        return [read_reply(stream) for _ in range(int(rest))]
    if kind == b"$":
        return None if int(rest) < 0 else stream.read(int(rest) + 2)[:-2].decode()
    return int(rest) if kind == b":" else rest


def call(op, port, *words):
    """On a connection that is kept while it works."""
    address, seconds = (op["nodes"][op["node"]], port), op["timeout_ms"] / 1000
    connection = connections.pop(address, None) or socket.create_connection(address, seconds)
    connection.settimeout(seconds)
    words = [str(word).encode() for word in words]
    connection.sendall(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in words))
    with connection.makefile("rb") as stream:
        reply = read_reply(stream)
    connections[address] = connection
    return reply


def run(op):
    if op["f"] in ("setup", "status"):
        for node in op["nodes"] if op["f"] == "setup" else [op["node"]]:
            for port in (LOCKS, RESOURCE):
                call({**op, "node": node}, port, "ping")
        # Or a first lock request into a partition would be retransmitted, and granted when it heals.
        connections.clear()
        return {"type": "ok"}
    if op["f"] not in SCRIPTS:
        return {"type": "fail", "error": "unsupported"}
    port, script = SCRIPTS[op["f"]]
    keys = (op["key"], "fence:" + op["key"])
    done, found = call(op, port, "eval", NAMES + script, len(keys), *keys, op["value"], op["token"], op["ttl_ms"])
    outcome = {"type": "ok"} if done else {"type": "fail", "error": "mismatch"}
    return {**outcome, "value": found}


for request in map(json.loads, sys.stdin):
    try:
        answer = run(request)
    except ConnectionRefusedError:
        answer = {"type": "fail", "error": "connection refused"}
    except (OSError, RuntimeError) as error:  # nobody knows whether it happened
        answer = {"type": "info", "error": f"{type(error).__name__}: {error}"}
    print(json.dumps({"id": request["id"], **answer}), flush=True)
