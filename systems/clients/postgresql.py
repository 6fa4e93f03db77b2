"""The client of databases that speak PostgreSQL's protocol."""
import random
import select
import shlex
import time
from typing import Any, Optional

import psycopg2
from psycopg2 import extensions

from . import sql
from .base import Config, Op, Refused, ServerError, seconds_of

UPSERT = "insert into {0} as old_row values (%s, %s) on conflict (k) do update set v = {1}"

# Every later statement waits behind one that waits for the table's lock.
BRIEFLY = "set local lock_timeout = 1000; "
DROP_INDEX = BRIEFLY + "drop index if exists ordeal_rows_{0}"
CREATE_INDEX = "create index concurrently ordeal_rows_{0} on ordeal_rows (v)"
BY_INDEX = ("set local enable_seqscan = off; "
            "select k, writes from ordeal_rows where v between %s and %s and concat(run, '') = %s")
# An index cannot be built concurrently inside a transaction.
AUTOCOMMIT = "autocommit"


class Client(sql.Client):
    PORT = 5432
    USER = "postgres"
    # Other errors of COMMIT leave the outcome open, 40003 (statement_completion_unknown) among them.
    FAILURES = ("40001", "40P01")
    # The driver gives no SQLSTATE for an error while it connects.
    LOGIN_ERRORS = ("authentication failed", "no password supplied", "no pg_hba.conf entry", "does not exist",
                    "no such database", "42501")
    READ_ONLY_ERRORS = ("25006",)
    SETTINGS = {"replication": ["none", "streaming"]}
    TABLES = ("create table if not exists ordeal_numbers (k text primary key, v bigint)",
              "create table if not exists ordeal_lists (k text primary key, v text)")
    PUT = UPSERT.format("ordeal_numbers", "excluded.v")
    ADD = UPSERT.format("ordeal_numbers", "old_row.v + excluded.v")
    LOCK = UPSERT.format("ordeal_numbers", "old_row.v")
    APPEND = UPSERT.format("ordeal_lists", "old_row.v || ',' || excluded.v")
    # A build that failed leaves an invalid index behind, so each build begins with a drop.
    SCHEMA_CHANGES = {"add-column": (BRIEFLY + sql.ADD_COLUMN,), "drop-column": (BRIEFLY + sql.DROP_COLUMN,),
                      **{f"create-index-{n}": (DROP_INDEX.format(n), CREATE_INDEX.format(n)) for n in (1, 2)},
                      **{f"drop-index-{n}": (DROP_INDEX.format(n),) for n in (1, 2)}}
    ALREADY_MADE_ERRORS = ("42701", "42703")

    def __init__(self, config: Config) -> None:
        super().__init__(config)
        self.database = self.database or "postgres"
        self.is_streaming = self.settings["replication"] == "streaming"
        self.deadline = 0.0
        extensions.set_wait_callback(self.wait)

    def perform(self, op: Op) -> Any:
        self.deadline = time.monotonic() + seconds_of(op)
        return super().perform(op)

    def wait(self, connection: Any) -> None:
        """The driver has no time limit of its own for a statement."""
        while (state := connection.poll()) != extensions.POLL_OK:
            left = self.deadline - time.monotonic()
            reads, writes = ([connection.fileno()] if state == wanted else []
                             for wanted in (extensions.POLL_READ, extensions.POLL_WRITE))
            if left <= 0 or not any(select.select(reads, writes, [], left)):
                raise TimeoutError("no answer in time")

    def nodes_for(self, op: Op) -> list[str]:
        return list(op["nodes"]) if self.is_streaming and op["f"] != "status" else [op["node"]]

    def isolation_for(self, op: Op) -> str:
        return AUTOCOMMIT if op["f"] == "alter" else super().isolation_for(op)

    def select_range(self, run: sql.Run, by_index: bool, *values: object) -> list[tuple]:
        return run(BY_INDEX if by_index else "set local enable_seqscan = on; " + sql.SCAN, *values)

    def connect(self, op: Op, hosts: tuple[str, ...], isolation: str) -> Any:
        connection = psycopg2.connect(
            host=",".join(random.sample(hosts, len(hosts))), port=self.port, user=self.user,
            password=self.password or None, dbname=self.database,
            target_session_attrs="read-write" if len(hosts) > 1 else "any")
        if isolation == AUTOCOMMIT:
            connection.autocommit = True
        else:
            connection.isolation_level = isolation
        return connection

    def translated(self, error: Exception) -> Exception:
        return ServerError(error.pgcode, str(error)) if isinstance(error, psycopg2.Error) else error

    def commit(self, op: Op, connection: Any) -> None:
        if self.isolation_for(op) == AUTOCOMMIT:
            return
        statements = [f"set transaction isolation level {self.isolation_for(op)}",
                      *(call["request"] for call in self.calls if "command" not in call)]
        psql = ["psql", "-h", connection.info.host, "-p", str(self.port), "-U", self.user, "-d",
                self.database, "-1", *(f"-c{each}" for each in statements)]
        self.calls.append({"request": "commit. The same as one command:", "command": shlex.join(psql)})
        del connection.notices[:]
        connection.commit()
        if any("synchronous replication" in notice for notice in connection.notices):
            raise RuntimeError("committed here, but perhaps not on a standby")

    def run_on(self, op: Op, connection: Any, statement: str, *values: object) -> list[tuple]:
        op["asked"] = next(node for node in self.nodes_for(op) if op["nodes"][node] == connection.info.host)
        return super().run_on(op, connection, statement, *values)

    def on_read(self, op: Op) -> Optional[int]:
        """A read that writes commits only while there is a standby, so a deposed primary cannot answer it."""
        if not self.is_streaming or op["workload"] == "counter":
            return super().on_read(op)
        with self.transaction(op) as run:
            return self.locked_number(run, op["key"])

    def on_status(self, op: Op) -> Optional[int]:
        """The timeline of a primary grows with each promotion."""
        if not self.is_streaming:
            return super().on_status(op)
        with self.transaction(op) as run:
            [(name,)] = run("select case when not pg_is_in_recovery() "
                            "then pg_walfile_name(pg_current_wal_lsn()) end")
        return int(name[:8], 16) if name else None

    def on_ready(self, op: Op) -> None:
        if not self.is_streaming:
            return super().on_ready(op)
        with self.transaction(op) as run:
            [(standbys,)] = run("select count(*) from pg_stat_replication where state = 'streaming'")
        if standbys < len(op["nodes"]) - 1:
            raise Refused("not every standby is there yet")
