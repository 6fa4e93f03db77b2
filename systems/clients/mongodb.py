"""The client of servers that speak MongoDB's protocol.

In a replica set, each client asks its own node for the primary, so some stay with a deposed one.
"""
import contextlib
from typing import Any, Optional

import pymongo
from pymongo import errors, monitoring
from pymongo.read_concern import ReadConcern
from pymongo.write_concern import WriteConcern

from . import base
from .base import Config, Op, Refused, ServerError, seconds_of

COLLECTION = "ordeal_data"
# The driver would spend the whole time limit on a port where nothing listens.
SET_UP_SECONDS = 2
# These say nothing against the node that gave them.
CONFLICTS = ("mismatch", "conflict", "WriteConflict")


class Teller(monitoring.CommandListener):
    """The driver leaves the contents of a login out of these events."""

    def __init__(self, calls: list[dict[str, str]]) -> None:
        self.calls = calls

    def started(self, event: Any) -> None:
        self.tell("request", event.command)

    def succeeded(self, event: Any) -> None:
        self.tell("reply", event.reply)

    def failed(self, event: Any) -> None:
        self.tell("reply", event.failure)

    def tell(self, kind: str, document: Any) -> None:
        shown = {name: value for name, value in document.items() if name not in ("lsid", "$clusterTime")}
        self.calls.append({kind: str(shown)})


def translated(error: Exception) -> ServerError:
    details = getattr(error, "details", None)
    name = isinstance(details, dict) and details.get("codeName") or type(error).__name__
    return ServerError(name, name)


class Client(base.Client):
    PORT = 27017
    LOGIN_ERRORS = ("AuthenticationFailed", "Unauthorized")
    SETTINGS = {"w": "majority", "reads": ["linearizable", "majority", "local", "secondary"],
                "journal": ["true", "false"], "auth_source": "admin"}

    def __init__(self, config: Config) -> None:
        super().__init__(config)
        w = self.settings["w"]
        self.concern = WriteConcern(w=int(w) if w.isdecimal() else w, j=self.settings["journal"] == "true")
        self.primary: Optional[str] = None
        self.is_replica_set = True
        self.node_by_name: dict[str, str] = {}

    def perform(self, op: Op) -> Any:
        try:
            with pymongo.timeout(SET_UP_SECONDS if op["f"] == "setup" else seconds_of(op)):
                return super().perform(op)
        except Refused as refusal:
            if str(refusal) not in CONFLICTS:
                self.primary = None
            raise
        except errors.PyMongoError as error:
            self.primary = None
            problem = translated(error)
            # A COMMIT that finds no server may have been sent before, because the driver repeats it.
            was_not_sent = isinstance(error, errors.ServerSelectionTimeoutError) and op["f"] != "txn"
            if was_not_sent or op["f"] == "read":
                raise Refused(str(problem)) from problem
            raise problem from error

    def connect(self, op: Op, node: str) -> Any:
        host = op["nodes"][node]
        if host not in self.connections:
            login = {"username": self.user, "password": self.password,
                     "authSource": self.settings["auth_source"]} if self.user else {}
            self.connections[host] = pymongo.MongoClient(
                host, port=self.port, directConnection=True, retryWrites=False, retryReads=False,
                event_listeners=[Teller(self.calls)], **login)
        return self.connections[host]

    def hello(self, op: Op, node: str) -> Any:
        return self.connect(op, node).admin.command("hello")

    def node_called(self, op: Op, host: str) -> Optional[str]:
        """On Kubernetes, members go by DNS names that only pods resolve. Each member knows its own."""
        for node, address in op["nodes"].items():
            if host in (node, address):
                return node
        if host and host not in self.node_by_name:
            for node in op["nodes"]:
                if node not in self.node_by_name.values():
                    with contextlib.suppress(errors.PyMongoError, KeyError):
                        self.node_by_name[self.hello(op, node)["me"].split(":")[0]] = node
        return self.node_by_name.get(host)

    def find_primary(self, op: Op) -> str:
        if not self.is_replica_set:
            return op["node"]
        if self.primary is None:
            try:
                hello = self.hello(op, op["node"])
            except errors.PyMongoError as error:
                raise Refused("own node unreachable") from error
            if hello.get("isWritablePrimary") and "setName" not in hello:
                self.is_replica_set = False
                return op["node"]
            self.primary = self.node_called(op, hello.get("primary", "").split(":")[0])
        if self.primary is None:
            raise Refused("no primary")
        return self.primary

    def collection(self, op: Op, node: str, **concerns: Any) -> Any:
        return self.connect(op, node)[self.database or "ordeal"].get_collection(COLLECTION, **concerns)

    def data(self, op: Op) -> Any:
        """The collection on the node that the operation must ask."""
        level = self.settings["reads"]
        if op["f"] == "read" and level == "secondary" and not op.get("final"):
            return self.collection(op, op["node"], read_concern=ReadConcern("local"))
        op["asked"] = self.find_primary(op)
        if op.get("final") or level == "secondary":
            level = "linearizable"
        if level == "linearizable" and not self.is_replica_set:  # Only a replica set has that level.
            level = "majority"
        return self.collection(op, op["asked"], write_concern=self.concern, read_concern=ReadConcern(level))

    def on_setup(self, op: Op) -> None:
        self.collection(op, op["node"]).find_one({"_id": "setup"})

    def on_status(self, op: Op) -> Optional[int]:
        hello = self.hello(op, op["node"])
        if not hello["isWritablePrimary"] and not hello.get("secondary"):
            raise Refused("neither primary nor secondary")
        is_leader = hello["isWritablePrimary"] and "electionId" in hello
        return int(str(hello["electionId"])[8:], 16) if is_leader else None

    def on_ready(self, op: Op) -> None:
        """It succeeds once every member replicates."""
        data = self.data(op)
        concern = WriteConcern(w=len(op["nodes"])) if self.is_replica_set else self.concern
        data.with_options(write_concern=concern).update_one({"_id": "ready"}, {"$inc": {"v": 1}}, upsert=True)

    def update(self, op: Op, operator: str) -> None:
        self.data(op).update_one({"_id": op["key"]}, {operator: {"v": op["value"]}}, upsert=True)

    def on_read(self, op: Op) -> Any:
        return (self.data(op).find_one({"_id": op["key"]}) or {}).get("v")

    def on_write(self, op: Op) -> None:
        if op["value"] is not None:
            self.update(op, "$set")
        # A deposed primary can acknowledge a delete that finds nothing, so only a read shows the absence.
        elif not self.data(op).delete_one({"_id": op["key"]}).deleted_count and self.on_read(op) is not None:
            raise Refused("conflict")

    def on_cas(self, op: Op) -> None:
        old, new = op["value"]
        with contextlib.suppress(errors.DuplicateKeyError):
            result = self.data(op).update_one({"_id": op["key"], "v": old}, {"$set": {"v": new}},
                                              upsert=old is None)
            if result.matched_count or result.upserted_id is not None:
                return
        # A deposed primary may have compared a stale value, so only a read can show the mismatch.
        raise Refused("mismatch" if self.on_read(op) != old else "conflict")

    def on_set_add(self, op: Op) -> None:
        self.update(op, "$push")

    def on_set_read(self, op: Op) -> list[int]:
        return self.on_read(op) or []

    def on_list_append_txn(self, op: Op) -> list:
        op["asked"] = self.find_primary(op)
        data = self.collection(op, op["asked"])
        level = "snapshot" if self.settings["reads"] == "linearizable" else "local"
        with self.connect(op, op["asked"]).start_session() as session:
            session.start_transaction(ReadConcern(level), self.concern)
            try:
                done = [self.step(data, session, *step) for step in op["value"]]
            except errors.PyMongoError as error:
                if isinstance(error, errors.ConfigurationError):
                    # A connection from before the replica set was initiated never learns of its sessions.
                    while self.connections:
                        self.connections.popitem()[1].close()
                raise Refused(str(translated(error))) from error
            session.commit_transaction()
        return done

    def step(self, data: Any, session: Any, f: str, key: str, value: Any) -> list:
        if f == "r":
            return [f, key, (data.find_one({"_id": key}, session=session) or {}).get("v")]
        data.update_one({"_id": key}, {"$push": {"v": value}}, upsert=True, session=session)
        return [f, key, value]
