"""The client of servers that speak Redis' protocol. It follows a cluster's redirects to a key's owner."""
import shlex
import socket
from typing import Any, Optional

from . import base
from .base import Op, Refused, ServerError, connecting, seconds_of

CAS = """if (redis.call('GET', KEYS[1]) or 'None') ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[2]) return 1"""
KEY_PREFIX = "ordeal:"
REDIRECTS_MAX = 3


class Connection:
    def __init__(self, host: str, port: int, seconds: float) -> None:
        self.socket = socket.create_connection((host, port), seconds)
        self.lines = self.socket.makefile("rb")

    def ask(self, *words: object) -> Any:
        parts = [str(word).encode() for word in words]
        self.socket.sendall(b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(p), p) for p in parts))
        return self.reply()

    def reply(self) -> Any:
        line = self.lines.readline().decode()
        if not line.endswith("\r\n"):
            raise ConnectionResetError("the connection was closed")
        kind, rest = line[0], line[1:-2]
        if kind == "-":
            raise ServerError(rest.partition(" ")[0], rest)
        if kind in "$*" and rest == "-1":
            return None
        if kind == "*":
            return [self.reply() for _ in range(int(rest))]
        if kind in "+:":
            return int(rest) if kind == ":" else rest
        if kind != "$":
            raise ConnectionError("the server does not speak Redis' protocol")
        text = self.lines.read(int(rest) + 2)
        if len(text) < int(rest) + 2:
            raise ConnectionResetError("the connection was closed within a reply")
        return text[:-2].decode()


class Client(base.Client):
    PORT = 6379
    PROGRAM = "redis-cli"
    # The server says these in place of running the command.
    FAILURES = ("READONLY", "NOREPLICAS", "LOADING", "MASTERDOWN", "MISCONF", "OOM", "ASK", "TRYAGAIN",
                "CLUSTERDOWN", "BUSY")
    LOGIN_ERRORS = ("NOAUTH", "WRONGPASS", "NOPERM", "ERR invalid password", "ERR AUTH", "ERR DB index")
    SETTINGS = {"wait": 0}

    def connect(self, op: Op, host: str, port: int) -> Connection:
        """The login is not among the calls, which are stored."""
        with connecting():
            connection = Connection(host, port, seconds_of(op))
            try:
                if self.password:
                    connection.ask("AUTH", *([self.user] if self.user else []), self.password)
                if self.database and port == self.port:
                    connection.ask("SELECT", self.database)
            except ServerError as error:
                # A server that does not know a command quotes its arguments.
                raise Refused(str(error).partition(", with args")[0]) from error
        return connection

    def call(self, op: Op, host: str, port: int, *words: object) -> Any:
        """A connection is kept only after a whole reply."""
        connection = self.connections.pop((host, port), None) or self.connect(op, host, port)
        connection.socket.settimeout(seconds_of(op))
        self.calls.append({"command": shlex.join(map(str, [self.PROGRAM, "-h", host, "-p", port, *words]))})
        try:
            reply = connection.ask(*words)
        except ServerError as error:
            self.note_reply(error)
            self.connections[host, port] = connection
            raise
        self.note_reply(reply)
        self.connections[host, port] = connection
        return reply

    def ask_node(self, op: Op, node: str, *words: object) -> Any:
        return self.call(op, op["nodes"][node], self.port, *words)

    def first_node_for(self, op: Op) -> str:
        return op["node"]

    def ask(self, op: Op, command: str, *words: object) -> Any:
        """All commands of an operation go to the node that took its first one."""
        op["asked"] = op.get("asked") or self.first_node_for(op)
        nodes = {**op.get("names", {}), **{host: node for node, host in op["nodes"].items()}}
        for _ in range(REDIRECTS_MAX + 1):
            try:
                return self.ask_node(op, op["asked"], command, *words)
            except ServerError as error:
                if error.code != "MOVED":
                    raise
                owner = str(error).split()[2].rpartition(":")[0]
            if owner not in nodes:
                raise Refused(f"redirected to the unknown address {owner}")
            op["asked"] = nodes[owner]
        raise Refused("too many redirects")

    def key_of(self, op: Op) -> str:
        return f"{KEY_PREFIX}{op['key']}"

    def change(self, op: Op, command: str, *words: object) -> None:
        self.ask(op, command, self.key_of(op), *words)
        self.wait_for_replicas(op)

    def wait_for_replicas(self, op: Op) -> None:
        """The write has happened, so neither too few replicas nor a refusal of WAIT makes it a failure."""
        wanted = self.settings["wait"]
        try:
            if wanted and self.ask(op, "WAIT", wanted, max(1, op["timeout_ms"] // 2)) < wanted:
                raise RuntimeError("too few replicas acknowledged the write")
        except (Refused, ServerError) as error:
            raise RuntimeError(str(error)) from error

    def on_setup(self, op: Op) -> None:
        self.ask_node(op, op["node"], "PING")

    def on_status(self, op: Op) -> Optional[int]:
        self.ask_node(op, op["node"], "PING")
        return None

    def on_read(self, op: Op) -> Optional[int]:
        found = self.ask(op, "GET", self.key_of(op))
        return None if found is None else int(found)

    def on_write(self, op: Op) -> None:
        if op["value"] is None:
            self.change(op, "DEL")
        else:
            self.change(op, "SET", op["value"])

    def on_cas(self, op: Op) -> None:
        if self.ask(op, "EVAL", CAS, 1, self.key_of(op), *op["value"]) != 1:
            raise Refused("mismatch")
        self.wait_for_replicas(op)

    def on_set_add(self, op: Op) -> None:
        self.change(op, "SADD", op["value"])

    def on_set_read(self, op: Op) -> list[int]:
        return sorted(int(element) for element in self.ask(op, "SMEMBERS", self.key_of(op)))

    def on_counter_add(self, op: Op) -> None:
        self.change(op, "INCRBY", op["value"])

    def on_counter_read(self, op: Op) -> int:
        return self.on_read(op) or 0
