"""The client of PostgreSQL: looks for the node that takes writes, and keeps to it while it does."""
import contextlib
import json
import random
import select
import shlex
import sys
import time
import urllib.request
from typing import Optional

import psycopg2
import psycopg2.extensions as extensions

SET_UP = """create table if not exists registers (key text primary key, value int);
create table if not exists lists (key text primary key, elements int[])"""
UPSERT = "insert into registers values (%s, %s) on conflict (key) do update set value = excluded.value"
# A read that writes: only who still has a standby can commit it, so that a deposed primary cannot answer.
READ = """insert into registers values (%s, null)
on conflict (key) do update set value = registers.value returning value"""
APPEND = """insert into lists values (%s, array[%s])
on conflict (key) do update set elements = lists.elements || excluded.elements"""
# Other errors of COMMIT leave the outcome open, 40003 (statement_completion_unknown) among them.
ROLLED_BACK = ("40001", "40P01")
MISMATCH = object()
isolation, synchronous = sys.argv[1], sys.argv[2] == "true"
reads, think_ms = (sys.argv[3], float(sys.argv[4])) if sys.argv[3:] else ("primary", 0)
deadline = 0
connection = None
readers = {}
calls: list[dict] = []


class Refused(Exception):
    """It surely did not happen, and never will."""


def wait(waiting):
    """What psycopg2 does while it waits: no longer than the operation may take."""
    while (state := waiting.poll()) != extensions.POLL_OK:
        left = deadline - time.monotonic()
        files = [[waiting.fileno()] if state == wanted else [] for wanted in (extensions.POLL_READ, extensions.POLL_WRITE)]
        if left <= 0 or not any(select.select(*files, [], left)):
            raise TimeoutError("no answer in time")


extensions.set_wait_callback(wait)


class TellingCursor(extensions.cursor):
    def execute(self, statement: str, values: tuple = ()) -> None:
        calls.append({"request": self.mogrify(statement, values or None).decode()})
        super().execute(statement, values or None)
        calls[-1]["reply"] = self.statusmessage

    def fetchone(self) -> Optional[tuple]:
        row = super().fetchone()
        calls[-1]["reply"] = str(row)
        return row


def connect(hosts, **more):
    return psycopg2.connect(host=",".join(hosts), user="postgres", dbname="postgres",
                            cursor_factory=TellingCursor, **more)


def is_synchronous_standby(host):
    """By Patroni, which lets only such a one take over."""
    try:
        return urllib.request.urlopen(f"http://{host}:8008/synchronous", timeout=1).status == 200
    except OSError:
        return False


def require_standbys(op, cursor):
    cursor.execute("select count(*) from pg_stat_replication where state = 'streaming'")
    if cursor.fetchone()[0] < len(op["nodes"]) - 1:
        raise Refused("not every standby is there yet")
    if synchronous and not any(map(is_synchronous_standby, op["nodes"].values())):
        raise Refused("no standby is synchronous yet")


def status(op):
    """The timeline of a primary grows with each promotion."""
    with contextlib.closing(connect([op["nodes"][op["node"]]])) as own:
        cursor = own.cursor()
        cursor.execute("select case when not pg_is_in_recovery() then pg_walfile_name(pg_current_wal_lsn()) end")
        name = cursor.fetchone()[0]
        return int(name[:8], 16) if name else None


def transact(cursor, op):
    done = []
    for kind, key, value in op["value"]:
        if think_ms:  # It makes transactions overlap on a machine with few cores.
            time.sleep(random.random() * think_ms / 1000)
        if kind != "r":
            cursor.execute(APPEND, (key, value))
        else:
            cursor.execute("select elements from lists where key = %s", (key,))
            value = (cursor.fetchone() or [[]])[0]
            if op["workload"] == "long-fork":  # Its registers are written once, so each is a list of one.
                value = value[-1] if value else None
        done.append([kind, key, value])
    return done


def execute(cursor, op):
    f, key, value = op["f"], op.get("key"), op.get("value")
    if f == "read":
        cursor.execute(READ, (key,))
        return cursor.fetchone()[0]
    if f == "write":
        cursor.execute(UPSERT, (key, value))
    elif f == "cas":
        cursor.execute(READ, (key,))  # It locks the row.
        if cursor.fetchone()[0] != value[0]:
            return MISMATCH  # A mismatch is a read, and counts only once it is committed.
        cursor.execute(UPSERT, (key, value[1]))
    elif f == "txn":
        return transact(cursor, op)
    elif f == "setup":
        cursor.execute(SET_UP)
    elif f == "ready":
        require_standbys(op, cursor)
    else:
        raise Refused("unsupported")
    return value


def read_nearest(op: dict) -> list:
    """Runs a read-only transaction on the requested node, although that may be a standby."""
    host = op["nodes"][op["node"]]
    reader = readers.pop(host, None) or connect([host])
    reader.isolation_level = isolation
    with reader:
        result = transact(reader.cursor(), op)
    readers[host] = reader
    return result


def run(op):
    global connection
    if op["f"] == "status":
        return status(op)
    if reads == "nearest" and op["f"] == "txn" and not op.get("final") and all(step[0] == "r" for step in op["value"]):
        return read_nearest(op)
    try:  # until COMMIT is sent, whatever goes wrong undoes all
        if connection is None:
            nodes = list(op["nodes"].values())
            connection = connect(random.sample(nodes, len(nodes)), target_session_attrs="read-write")
        op["asked"] = next(name for name, host in op["nodes"].items() if host == connection.info.host)
        connection.isolation_level = isolation if op["f"] == "txn" else "read committed"
        result = execute(connection.cursor(), op)
    except Exception as error:
        raise Refused(str(error)) from error
    del connection.notices[:]
    statements = [f"set transaction isolation level {isolation}"] * (op["f"] == "txn") + [c["request"] for c in calls]
    psql = ["psql", "-h", connection.info.host, "-U", "postgres", "-1", *(f"-c{each}" for each in statements)]
    calls.append({"request": "commit. The same as one command:", "command": shlex.join(psql)})
    connection.commit()
    if any("synchronous replication" in notice for notice in connection.notices):
        raise RuntimeError("committed here, but perhaps not on a standby")
    if result is MISMATCH:
        raise Refused("mismatch")
    return result


for line in sys.stdin:
    op = json.loads(line)
    deadline = time.monotonic() + op["timeout_ms"] / 1000
    answer = {"id": op["id"]}
    try:
        answer.update(type="ok", value=run(op))
    except Exception as error:
        undone = isinstance(error, Refused) or getattr(error, "pgcode", None) in ROLLED_BACK
        answer.update(type="fail" if undone else "info", error=str(error).strip())
        try:
            connection.rollback()
        except Exception:  # broken, or none: another next time
            connection = None
    if "asked" in op:
        answer["node"] = op["asked"]
    print(json.dumps({**answer, "calls": calls}), flush=True)
    calls.clear()
