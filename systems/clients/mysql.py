"""The client of databases that speak MySQL's protocol."""
from typing import Any, Optional

import pymysql  # type: ignore[import]

from . import sql
from .base import Op, ServerError, seconds_of

UPSERT = "insert into {0} values (%s, %s) on duplicate key update v = {1}"

# Every later statement waits behind one that waits for the table's lock.
BRIEFLY = "set session lock_wait_timeout = 1"
ALTER_TABLE = {"add-column": sql.ADD_COLUMN, "drop-column": sql.DROP_COLUMN,
               **{f"create-index-{n}": f"create index ordeal_rows_{n} on ordeal_rows (v)" for n in (1, 2)},
               **{f"drop-index-{n}": f"drop index ordeal_rows_{n} on ordeal_rows" for n in (1, 2)}}
BY_INDEX = ("select k, writes from ordeal_rows force index (ordeal_rows_{0}) "
            "where v between %s and %s and run = %s")
NO_SUCH_INDEX = 1176


class Client(sql.Client):
    PORT = 3306
    USER = "root"
    # ER_LOCK_DEADLOCK, which is also Galera's answer to a conflict at COMMIT. Any other error of COMMIT
    # leaves the outcome open, ER_ERROR_DURING_COMMIT among them.
    FAILURES = ("1213",)
    LOGIN_ERRORS = ("1044", "1045", "1049", "1130", "1142", "1698")
    READ_ONLY_ERRORS = ("1290", "1792")
    TABLES = ("create table if not exists ordeal_numbers (k varchar(64) primary key, v bigint)",
              "create table if not exists ordeal_lists (k varchar(64) primary key, v mediumtext)")
    PUT = UPSERT.format("ordeal_numbers", "values(v)")
    ADD = UPSERT.format("ordeal_numbers", "v + values(v)")
    LOCK = UPSERT.format("ordeal_numbers", "v")
    APPEND = UPSERT.format("ordeal_lists", "concat(v, ',', values(v))")
    SCHEMA_CHANGES = {name: (BRIEFLY, statement) for name, statement in ALTER_TABLE.items()}
    ALREADY_MADE_ERRORS = ("1060", "1061", "1091")
    # The index that existed at the last query.
    index = 1

    def select_range(self, run: sql.Run, by_index: bool, *values: object) -> list[tuple]:
        """The optimizer would scan a small table. The hint against that fails for a dropped index."""
        if not by_index:
            return run(sql.SCAN, *values)
        try:
            return run(BY_INDEX.format(self.index), *values)
        except pymysql.Error as error:
            if error.args[0] != NO_SUCH_INDEX:
                raise
        self.index = 2 if self.index == 1 else 1
        return run(BY_INDEX.format(self.index), *values)

    def log_in(self, op: Op, host: str, database: Optional[str], command: str) -> Any:
        return pymysql.connect(host=host, port=self.port, user=self.user, password=self.password.encode(),
                               database=database, connect_timeout=seconds_of(op), read_timeout=seconds_of(op),
                               init_command=command)

    def connect(self, op: Op, hosts: tuple[str, ...], isolation: str) -> Any:
        return self.log_in(op, hosts[0], self.database or "ordeal",
                           "set session transaction isolation level " + isolation)

    def translated(self, error: Exception) -> Exception:
        return ServerError(error.args[0], str(error)) if isinstance(error, pymysql.Error) else error

    def on_setup(self, op: Op) -> None:
        if not self.database:
            create = "create database if not exists ordeal"
            self.calls += [{"request": create}, {"request": "use ordeal"}]
            try:
                self.log_in(op, op["nodes"][op["node"]], None, create).close()
            except pymysql.Error as error:
                problem = self.translated(error)
                raise self.refusal(problem) from problem
        super().on_setup(op)
