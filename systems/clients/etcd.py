"""The client of servers that have etcd's JSON gateway."""
import base64
import http.client
import json
import shlex
from typing import Any, Optional

from . import base
from .base import Op, Refused, ServerError, connecting, seconds_of

KEY_PREFIX = "ordeal/"


def encode(value: object) -> str:
    return base64.b64encode(str(value).encode()).decode()


def encode_key(key: object) -> str:
    return encode(f"{KEY_PREFIX}{key}")


def put(key: str, value: object) -> Op:
    return {"key": encode_key(key), "value": encode(value)}


class Connection:
    def __init__(self, host: str, port: int, seconds: float) -> None:
        self.http = http.client.HTTPConnection(host, port, timeout=seconds)
        self.headers = {"Content-Type": "application/json"}
        self.http.connect()

    def send(self, path: str, body: str, seconds: float) -> http.client.HTTPResponse:
        if self.http.sock is not None:
            self.http.sock.settimeout(seconds)
        self.http.request("POST", "/v3/" + path, body, self.headers)
        return self.http.getresponse()


def reply_in(status: int, text: str) -> Any:
    reply = json.loads(text)
    if status != 200:
        reason = reply.get("message") or reply.get("error") or f"HTTP status {status}"
        raise ServerError(reply.get("code"), str(reason))
    return reply


class Client(base.Client):
    PORT = 2379
    # Only this comes before the proposal. "database space exceeded" may come after the write was applied.
    FAILURES = ("too many requests",)
    LOGIN_ERRORS = ("authentication failed", "authentication is not enabled", "user name is empty",
                    "permission denied")
    SETTINGS = {"reads": ["linearizable", "serializable"]}

    def connect(self, op: Op) -> Connection:
        """The login is not among the calls, which are stored."""
        with connecting():
            connection = Connection(op["nodes"][op["node"]], self.port, seconds_of(op))
            if self.user:
                login = {"name": self.user, "password": self.password}
                response = connection.send("auth/authenticate", json.dumps(login), seconds_of(op))
                try:
                    reply = reply_in(response.status, response.read().decode())
                except ServerError as error:
                    raise Refused(str(error)) from error
                connection.headers["Authorization"] = reply["token"]
        return connection

    def send(self, op: Op, connection: Connection, path: str, body: str) -> http.client.HTTPResponse:
        url = f"http://{op['nodes'][op['node']]}:{self.port}/v3/{path}"
        self.calls.append({"command": shlex.join(["curl", "-sS", "-m", "9", url, "-d", body])})
        return connection.send(path, body, seconds_of(op))

    def ask(self, op: Op, path: str, body: Op) -> Any:
        """A connection is kept only after a whole reply."""
        host = op["nodes"][op["node"]]
        connection = self.connections.pop(host, None) or self.connect(op)
        response = self.send(op, connection, path, json.dumps(body))
        text = response.read().decode()
        self.note_reply(text)
        if response.status != http.client.UNAUTHORIZED:  # Otherwise its token has expired.
            self.connections[host] = connection
        return reply_in(response.status, text)

    def get(self, op: Op, key: str, serializable: bool = False) -> tuple[Optional[str], int]:
        """The text of a key, or None, and the revision of its last change, which is 0 if it is missing."""
        found = self.ask(op, "kv/range", {"key": encode_key(key), "serializable": serializable}).get("kvs")
        if not found:
            return None, 0
        return base64.b64decode(found[0]["value"]).decode(), int(found[0]["mod_revision"])

    def on_setup(self, op: Op) -> None:
        self.get(op, "setup", serializable=True)

    def on_status(self, op: Op) -> Optional[int]:
        status = self.ask(op, "maintenance/status", {})
        return int(status["raftTerm"]) if status.get("leader") == status["header"]["member_id"] else None

    def on_ready(self, op: Op) -> None:
        leaders = {self.ask({**op, "node": node}, "maintenance/status", {}).get("leader")
                   for node in op["nodes"]}
        if len(leaders) > 1 or None in leaders:
            raise Refused("the members do not agree on a leader yet")

    def on_read(self, op: Op) -> Optional[int]:
        text, _ = self.get(op, op["key"], self.settings["reads"] == "serializable" and not op.get("final"))
        return None if text is None else int(text)

    def on_write(self, op: Op) -> None:
        if op["value"] is None:
            self.ask(op, "kv/deleterange", {"key": encode_key(op["key"])})
        else:
            self.ask(op, "kv/put", put(op["key"], op["value"]))

    def on_cas(self, op: Op) -> None:
        old, new = op["value"]
        held: Op = {"target": "VALUE", "value": encode(old)}
        if old is None:
            held = {"target": "VERSION", "version": 0}
        txn = {"compare": [{"key": encode_key(op["key"]), "result": "EQUAL", **held}],
               "success": [{"request_put": put(op["key"], new)}]}
        if not self.ask(op, "kv/txn", txn).get("succeeded"):
            raise Refused("mismatch")

    def on_list_append_txn(self, op: Op) -> list:
        """Reads first, and then writes all if nothing that it has read has changed."""
        lists: dict[str, list[int]] = {}
        revisions, done = {}, []
        for f, key, value in op["value"]:
            if key not in lists:
                text, revisions[key] = self.get(op, key)
                lists[key] = json.loads(text) if text else []
            if f == "append":
                lists[key] = lists[key] + [value]
            done.append([f, key, value if f == "append" else lists[key]])
        unchanged = [{"key": encode_key(key), "target": "MOD", "result": "EQUAL", "mod_revision": revision}
                     for key, revision in revisions.items()]
        appended = {key for f, key, _ in op["value"] if f == "append"}
        writes = [{"request_put": put(key, json.dumps(lists[key]))} for key in sorted(appended)]
        if not self.ask(op, "kv/txn", {"compare": unchanged, "success": writes}).get("succeeded"):
            raise Refused("conflict")
        return done
