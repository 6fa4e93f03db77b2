"""MongoDB for Ordeal. Each client asks its own node for the primary, so some stay with a deposed one."""
import contextlib
import json
import sys
from typing import Any, Optional

import pymongo
from pymongo import errors, monitoring
from pymongo.read_concern import ReadConcern
from pymongo.write_concern import WriteConcern

w, reads, journal = sys.argv[1:4]
write_concern = WriteConcern(w=1 if w == "1" else w, j=journal == "true")
connections: dict = {}
primary: Optional[str] = None
node_by_name: dict = {}
calls: list[dict] = []


class Refused(Exception):
    """The operation certainly did not take effect."""


class Teller(monitoring.CommandListener):
    def started(self, event: Any) -> None:
        calls.append({"request": self.text_of(event.command)})

    def succeeded(self, event: Any) -> None:
        calls.append({"reply": self.text_of(event.reply)})

    def failed(self, event: Any) -> None:
        calls.append({"reply": self.text_of(event.failure)})

    @staticmethod
    def text_of(document: Any) -> str:
        return str({name: value for name, value in document.items() if name not in ("lsid", "$clusterTime")})


def name_of(error: Exception) -> str:
    details = getattr(error, "details", None)
    return isinstance(details, dict) and details.get("codeName") or type(error).__name__


def connect(op: dict, node: str) -> Any:
    address = op["nodes"][node]
    if address not in connections:
        connections[address] = pymongo.MongoClient(address, directConnection=True, retryWrites=False,
                                                   retryReads=False, event_listeners=[Teller()])
    return connections[address]


def node_called(op: dict, host: str) -> Optional[str]:
    """On Kubernetes, members go by DNS names that only pods resolve. Each member knows its own."""
    for node, address in op["nodes"].items():
        if host in (node, address):
            return node
    if host and host not in node_by_name:
        for node in op["nodes"]:
            if node not in node_by_name.values():
                with contextlib.suppress(errors.PyMongoError, KeyError):
                    node_by_name[connect(op, node).admin.command("hello")["me"].split(":")[0]] = node
    return node_by_name.get(host)


def find_primary(op: dict) -> str:
    global primary
    if primary is None:
        try:
            said = connect(op, op["node"]).admin.command("hello").get("primary", "").split(":")[0]
        except errors.PyMongoError as error:
            raise Refused("own node unreachable") from error
        primary = node_called(op, said)
    if primary is None:
        raise Refused("no primary")
    return primary


def status(op: dict) -> Optional[int]:
    hello = connect(op, op["node"]).admin.command("hello")
    if hello["isWritablePrimary"]:
        return int(str(hello["electionId"])[8:], 16)
    if not hello.get("secondary"):
        raise Refused("neither primary nor secondary")
    return None


def transaction(op: dict, client: Any) -> list:
    with client.start_session() as session:
        level = "snapshot" if reads == "linearizable" else "local"
        session.start_transaction(ReadConcern(level), write_concern)
        done = []
        try:
            for f, key, value in op["value"]:
                if f == "r":
                    value = (client.ordeal.data.find_one({"_id": key}, session=session) or {}).get("v")
                else:
                    client.ordeal.data.update_one({"_id": key}, {"$push": {"v": value}}, upsert=True,
                                                  session=session)
                done.append([f, key, value])
        except errors.PyMongoError as error:
            if isinstance(error, errors.ConfigurationError):
                # A connection from before the replica set was initiated never learns that it has sessions.
                while connections:
                    connections.popitem()[1].close()
            raise Refused(name_of(error)) from error
        session.commit_transaction()
        return done


def read(data: Any, key: str) -> Any:
    return (data.find_one({"_id": key}) or {}).get("v")


def compare_and_set(data: Any, key: str, old: Optional[int], new: int) -> None:
    try:
        result = data.update_one({"_id": key, "v": old}, {"$set": {"v": new}}, upsert=old is None)
        if result.matched_count or result.upserted_id is not None:
            return
    except errors.DuplicateKeyError:
        pass
    # A deposed primary may have compared a stale value, so only a read can show the mismatch.
    raise Refused("mismatch" if read(data, key) != old else "conflict")


def run(op: dict) -> tuple:
    f, key, value = op["f"], op.get("key", ""), op.get("value", [])
    if f == "status":
        return op["node"], status(op)
    if f == "read" and reads == "secondary" and not op.get("final"):
        node, level = op["node"], "local"
    else:
        node, level = find_primary(op), "linearizable" if op.get("final") or reads == "secondary" else reads
    if f == "txn":
        return node, transaction(op, connect(op, node))
    concern = WriteConcern(w=len(op["nodes"])) if f == "ready" else write_concern
    data = connect(op, node).ordeal.get_collection("data", write_concern=concern,
                                                   read_concern=ReadConcern(level))
    if f == "read":
        return node, read(data, key) or ([] if op["workload"] == "set" else None)
    if f == "ready":  # It succeeds once every member replicates.
        data.update_one({"_id": "ready"}, {"$inc": {"v": 1}}, upsert=True)
    elif f == "write":
        data.update_one({"_id": key}, {"$set": {"v": value}}, upsert=True)
    elif f == "cas":
        compare_and_set(data, key, *value)
    elif f == "add":
        data.update_one({"_id": key}, {"$push": {"v": value}}, upsert=True)
    else:
        raise Refused("unsupported")
    return node, value


for line in sys.stdin:
    request = json.loads(line)
    try:
        with pymongo.timeout(request["timeout_ms"] / 1000):
            asked, returned = run(request)
        answer = {"type": "ok", "node": asked, "value": returned}
    except Refused as refusal:
        answer = {"type": "fail", "error": str(refusal)}
        if str(refusal) not in ("mismatch", "conflict", "WriteConflict"):
            primary = None
    except errors.PyMongoError as problem:
        never_sent = isinstance(problem, errors.ServerSelectionTimeoutError) and request["f"] != "txn"
        answer = {"type": "fail" if never_sent or request["f"] == "read" else "info",
                  "error": name_of(problem)}
        primary = None
    print(json.dumps({"id": request["id"], "calls": calls, **answer}), flush=True)
    calls.clear()
