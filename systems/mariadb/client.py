"""The client of MariaDB and Galera. Each operation is one transaction on the requested node."""
import argparse
import contextlib
import json
import random
import sys
import time
from typing import Any

import pymysql  # type: ignore[import]

SET_UP = ["create database if not exists ordeal",
          "create table if not exists ordeal.lists (k varchar(32) primary key, v mediumtext)",
          "create table if not exists ordeal.accounts (k int primary key, v int)"]
APPEND = "insert into ordeal.lists values (%s, %s) on duplicate key update v = concat(v, ',', values(v))"
SET_BALANCE = "insert into ordeal.accounts values (%s, %s) on duplicate key update v = values(v)"
OPENING_BALANCE = 100
# ER_LOCK_DEADLOCK, which is also Galera's answer to a conflict at COMMIT. Any other error of COMMIT leaves
# the outcome open, ER_ERROR_DURING_COMMIT among them.
ROLLED_BACK = 1213

parser = argparse.ArgumentParser()
parser.add_argument("--isolation", required=True)
parser.add_argument("--think-ms", type=float, default=0)
parser.add_argument("--for-update", choices=["true", "false"], default="false")
parser.add_argument("--galera", action="store_true")
flags = parser.parse_args()
connections: dict[str, Any] = {}
calls: list[dict] = []


class Refused(Exception):
    """The operation certainly did not take effect."""


class TellingCursor(pymysql.cursors.Cursor):
    def execute(self, query: str, args: Any = None) -> int:
        calls.append({"request": self.mogrify(query, args)})
        count = super().execute(query, args)
        calls[-1]["reply"] = str(self._rows)[:2000] if self.description else f"{count} rows affected"
        return count


def connect(op: dict, node: str) -> Any:
    seconds = op["timeout_ms"] / 1000
    return pymysql.connect(host=op["nodes"][node], user="root", connect_timeout=seconds, read_timeout=seconds,
                           init_command="set session transaction isolation level " + flags.isolation)


def require_synced(op: dict, node: str, members: int) -> None:
    with contextlib.closing(connect(op, node)) as connection:
        cursor = connection.cursor()
        cursor.execute("show global status like 'wsrep%'")
        status = dict(cursor.fetchall())
    if flags.galera and (status["wsrep_local_state_comment"] != "Synced" or
                         int(status["wsrep_cluster_size"]) < members):
        raise Refused(f"{node} has not joined the whole cluster")


def think() -> None:
    """Makes transactions overlap on a machine with few cores."""
    time.sleep(random.random() * flags.think_ms / 1000)


def elements(cursor: Any, key: str) -> list[int]:
    cursor.execute("select v from ordeal.lists where k = %s", (key,))
    row = cursor.fetchone()
    return [int(word) for word in row[0].split(",")] if row else []


def balance(cursor: Any, account: int, for_update: bool = False) -> int:
    cursor.execute("select v from ordeal.accounts where k = %s" + " for update" * for_update, (account,))
    row = cursor.fetchone()
    return row[0] if row else OPENING_BALANCE


def transfer(cursor: Any, source: int, target: int, amount: int) -> None:
    paying, paid = (balance(cursor, account, flags.for_update == "true") for account in (source, target))
    if paying < amount:
        raise Refused("mismatch")
    think()
    cursor.execute(SET_BALANCE, (source, paying - amount))
    cursor.execute(SET_BALANCE, (target, paid + amount))


def execute(cursor: Any, op: dict) -> Any:
    f, key = op["f"], op.get("key", "")
    value: Any = op.get("value")
    if f == "setup":
        for statement in SET_UP:
            cursor.execute(statement)
    elif f == "txn":
        for step in value:
            think()
            if step[0] == "r":
                step[2] = elements(cursor, step[1])
            else:
                cursor.execute(APPEND, step[1:])
    elif f == "add":
        cursor.execute(APPEND, (key, value))
    elif f == "read" and op["workload"] == "bank":
        return [balance(cursor, account) for account in value or []]
    elif f == "read":
        return elements(cursor, key)
    elif f == "transfer":
        transfer(cursor, value["from"], value["to"], value["amount"])
    else:
        raise Refused("unsupported")
    return value


def run(op: dict) -> Any:
    if op["f"] == "status":
        require_synced(op, op["node"], 1)
        return None  # No node leads.
    if op["f"] == "ready":
        for node in op["nodes"]:
            require_synced(op, node, len(op["nodes"]))
        return None
    address = op["nodes"][op["node"]]
    try:
        if address not in connections:
            connections[address] = connect(op, op["node"])
        result = execute(connections[address].cursor(TellingCursor), op)
    except pymysql.Error as error:  # COMMIT was not sent, and never will be.
        raise Refused(str(error)) from error
    calls.append({"request": "commit"})
    connections[address].commit()
    return result


def roll_back(address: str) -> None:
    """A lock wait timeout undoes only its statement, so the rest must not reach a later COMMIT."""
    if address in connections:
        try:
            connections[address].rollback()
        except (pymysql.Error, OSError):
            del connections[address]


for line in sys.stdin:
    request = json.loads(line)
    if len(request["nodes"]) > 1 and not flags.galera:
        print(json.dumps({"id": request["id"], "type": "fail", "fatal": True,
                          "error": "MariaDB servers share no data. Use one node, or --system galera"}),
              flush=True)
        continue
    try:
        answer = {"type": "ok", "value": run(request)}
    except (Refused, pymysql.Error, OSError) as problem:
        undone = isinstance(problem, Refused) or problem.args[:1] == (ROLLED_BACK,)
        answer = {"type": "fail" if undone else "info", "error": str(problem)}
        roll_back(request["nodes"][request["node"]])
    print(json.dumps({"id": request["id"], "calls": calls, **answer}), flush=True)
    calls.clear()
