"""The operations of the SQL clients. Each is one transaction on tables whose names begin with ordeal_."""
import contextlib
import functools
import random
import time
from typing import Any, Callable, Iterator, Optional

from . import base
from .base import Op, Refused, ServerError

OPENING_BALANCE = 100
# Takes a statement and its parameters, and returns its rows.
Run = Callable[..., list[tuple]]
# The workload queries. `run` keeps the rows of each run apart. It comes second in the primary key, so that
# only the indexes on v can serve a query.
ROWS_TABLE = ("create table if not exists ordeal_rows "
              "(k varchar(64), run varchar(64), v bigint, writes text, primary key (k, run))")
ONE_ROW = " where k = %s and run = %s"
# No index can serve these expressions.
SCAN = "select k, writes from ordeal_rows where v + 0 between %s and %s and concat(run, '') = %s"
ADD_COLUMN = "alter table ordeal_rows add column extra int not null default 7"
DROP_COLUMN = "alter table ordeal_rows drop column extra"


def numbers(text: str) -> list[int]:
    return [int(word) for word in text.split(",")]


class Client(base.Client):
    SETTINGS = {"isolation": ["serializable", "repeatable read", "read committed", "read uncommitted"],
                "think_ms": 0.0, "for_update": ["false", "true"]}
    # The statements of a dialect. Those that write take a key and a value, and make the row if it is missing.
    TABLES: tuple[str, ...] = ()
    PUT = ADD = APPEND = LOCK = ""
    # The database says these to a write on a replica.
    READ_ONLY_ERRORS: tuple[str, ...] = ()
    # The statements of each schema change, and the errors that say that it is already made.
    SCHEMA_CHANGES: dict[str, tuple[str, ...]] = {}
    ALREADY_MADE_ERRORS: tuple[str, ...] = ()

    def connect(self, op: Op, hosts: tuple[str, ...], isolation: str) -> Any:
        """Returns a connection of Python's DB-API to one of the hosts."""
        raise NotImplementedError

    def translated(self, error: Exception) -> Exception:
        """An error of the driver becomes a ServerError."""
        raise NotImplementedError

    def select_range(self, run: Run, by_index: bool, *values: object) -> list[tuple]:
        """Returns the same as SCAN with these values. If `by_index`, it must use an index on v."""
        raise NotImplementedError

    def commit(self, op: Op, connection: Any) -> None:
        self.calls.append({"request": "commit"})
        connection.commit()

    def nodes_for(self, op: Op) -> list[str]:
        """The nodes of which one may perform the operation."""
        return [op["node"]]

    def isolation_for(self, op: Op) -> str:
        """A register needs only its row's lock, and a standby refuses serializable transactions."""
        is_plain = op["f"] == "status" or op.get("workload") in ("register", "script")
        return "read committed" if is_plain else self.settings["isolation"]

    def run_on(self, op: Op, connection: Any, statement: str, *values: object) -> list[tuple]:
        cursor = connection.cursor()
        text = cursor.mogrify(statement, values or None)
        self.calls.append({"request": text.decode() if isinstance(text, bytes) else text})
        cursor.execute(statement, values or None)
        rows = list(cursor.fetchall()) if cursor.description else []
        self.note_reply(rows if cursor.description else f"{max(cursor.rowcount, 0)} rows affected")
        return rows

    @contextlib.contextmanager
    def transaction(self, op: Op) -> Iterator[Run]:
        """Commits at its end. Any error before that is a definite failure, since COMMIT is never sent."""
        place = tuple(op["nodes"][node] for node in self.nodes_for(op)), self.isolation_for(op)
        is_committing = False
        try:
            if place not in self.connections:
                self.connections[place] = self.connect(op, *place)
            connection = self.connections[place]
            yield functools.partial(self.run_on, op, connection)
            is_committing = True
            self.commit(op, connection)
        except Exception as error:
            self.roll_back(place)
            problem = self.translated(error)
            if is_committing or isinstance(problem, Refused):
                raise problem
            raise self.refusal(problem) from problem

    def refusal(self, problem: Exception) -> Refused:
        is_replica = isinstance(problem, ServerError) and problem.is_among(self.READ_ONLY_ERRORS)
        return Refused("not_leader: " * is_replica + str(problem))

    def roll_back(self, place: object) -> None:
        """A lock wait timeout undoes only its statement, so the rest must not reach a later COMMIT."""
        try:
            self.connections[place].rollback()
        except Exception:
            self.connections.pop(place, None)

    def think(self) -> None:
        """Makes transactions overlap on a machine with few cores."""
        if self.settings["think_ms"]:
            time.sleep(random.random() * self.settings["think_ms"] / 1000)

    def number(self, run: Run, key: str, for_update: bool = False) -> Optional[int]:
        rows = run("select v from ordeal_numbers where k = %s" + " for update" * for_update, key)
        return rows[0][0] if rows else None

    def locked_number(self, run: Run, key: str) -> Optional[int]:
        """FOR UPDATE alone would not lock a row that is missing."""
        run(self.LOCK, key, None)
        return self.number(run, key, for_update=True)

    def elements(self, run: Run, key: str) -> list[int]:
        rows = run("select v from ordeal_lists where k = %s", key)
        return numbers(rows[0][0]) if rows else []

    def balance(self, run: Run, op: Op, account: int, for_update: bool = False) -> int:
        held = self.number(run, f"{op['key']}-{account}", for_update)
        return OPENING_BALANCE if held is None else held

    def on_setup(self, op: Op) -> None:
        for statement in self.TABLES:
            with self.transaction(op) as run:
                run(statement)

    def on_queries_setup(self, op: Op) -> None:
        self.on_setup(op)
        with self.transaction(op) as run:
            run(ROWS_TABLE)
        self.on_queries_alter({**op, "f": "alter", "value": "create-index-1"})

    def on_status(self, op: Op) -> Optional[int]:
        with self.transaction(op) as run:
            run("select 1")
        return None

    def on_ready(self, op: Op) -> None:
        for node in op.get("entries", op["nodes"]):
            with self.transaction({**op, "node": node}) as run:
                self.number(run, "ready")

    def on_read(self, op: Op) -> Optional[int]:
        with self.transaction(op) as run:
            return self.number(run, op["key"])

    def on_write(self, op: Op) -> None:
        with self.transaction(op) as run:
            if op["value"] is not None:
                run(self.PUT, op["key"], op["value"])
                return
            # To delete a missing row would write nothing, which even a deposed primary can commit.
            run(self.LOCK, op["key"], None)
            run("delete from ordeal_numbers where k = %s", op["key"])

    def on_cas(self, op: Op) -> None:
        old, new = op["value"]
        with self.transaction(op) as run:
            matches = self.locked_number(run, op["key"]) == old
            if matches:
                run(self.PUT, op["key"], new)
        if not matches:  # A mismatch is a read, and counts only once it is committed.
            raise Refused("mismatch")

    def on_txn(self, op: Op) -> list:
        has_lists = op["workload"] == "list-append"
        done = []
        with self.transaction(op) as run:
            for f, key, value in op["value"]:
                self.think()
                if f == "r":
                    value = self.elements(run, key) if has_lists else self.number(run, key)
                elif f == "append":
                    run(self.APPEND, key, str(value))
                elif f == "w":
                    run(self.PUT, key, value)
                else:
                    raise Refused("unsupported")
                done.append([f, key, value])
        return done

    def row_values(self, run: Run, row: tuple[str, str], for_update: bool = False) -> Optional[list[int]]:
        found = run("select writes from ordeal_rows" + ONE_ROW + " for update" * for_update, *row)
        return numbers(found[0][0]) if found else None

    def write_row(self, run: Run, f: str, row: tuple[str, str], value: Optional[int]) -> list[int]:
        """Returns the values that the row had before."""
        if f == "insert":
            run("insert into ordeal_rows (k, run, v, writes) values (%s, %s, %s, %s)",
                *row, value, str(value))
            return []
        earlier = self.row_values(run, row, for_update=True)
        if earlier is None:
            raise Refused("mismatch")
        if f == "delete":
            run("delete from ordeal_rows" + ONE_ROW, *row)
        else:
            run("update ordeal_rows set v = %s, writes = concat(writes, %s)" + ONE_ROW,
                value, f",{value}", *row)
        return earlier

    def row_step(self, run: Run, prefix: str, f: str, subject: Any, value: Optional[int]) -> list:
        self.think()
        if f == "r":
            return [f, subject, self.row_values(run, (str(subject), prefix))]
        if f in ("insert", "w", "delete"):
            return [f, subject, value, self.write_row(run, f, (str(subject), prefix), value)]
        if f not in ("rp", "scan") or subject[0] != "between":
            raise Refused("unsupported")
        found = self.select_range(run, f == "rp", subject[1], subject[2], prefix)
        return [f, subject, [[int(key), numbers(writes)] for key, writes in found]]

    def on_queries_txn(self, op: Op) -> list:
        with self.transaction(op) as run:
            return [self.row_step(run, op.get("key_prefix", ""), *step) for step in op["value"]]

    def on_queries_alter(self, op: Op) -> str:
        if op["value"] not in self.SCHEMA_CHANGES:
            raise Refused("unsupported")
        try:
            with self.transaction(op) as run:
                for statement in self.SCHEMA_CHANGES[op["value"]]:
                    run(statement)
        except Refused as error:
            cause = error.__cause__
            if not self.calls:
                raise
            if not (isinstance(cause, ServerError) and cause.is_among(self.ALREADY_MADE_ERRORS)):
                # A schema change needs no COMMIT, so it may still take effect.
                raise RuntimeError(str(error)) from cause
        return op["value"]

    def on_set_add(self, op: Op) -> None:
        with self.transaction(op) as run:
            run(self.APPEND, op["key"], str(op["value"]))

    def on_set_read(self, op: Op) -> list[int]:
        with self.transaction(op) as run:
            return self.elements(run, op["key"])

    def on_counter_add(self, op: Op) -> None:
        with self.transaction(op) as run:
            run(self.ADD, op["key"], op["value"])

    def on_counter_read(self, op: Op) -> int:
        return self.on_read(op) or 0

    def on_bank_read(self, op: Op) -> list[int]:
        with self.transaction(op) as run:
            return [self.balance(run, op, account) for account in op.get("value") or []]

    def on_bank_transfer(self, op: Op) -> None:
        source, target, amount = (op["value"][name] for name in ("from", "to", "amount"))
        with self.transaction(op) as run:
            paying, paid = (self.balance(run, op, account, self.settings["for_update"] == "true")
                            for account in (source, target))
            if paying < amount:
                raise Refused("mismatch")
            self.think()
            run(self.PUT, f"{op['key']}-{source}", paying - amount)
            run(self.PUT, f"{op['key']}-{target}", paid + amount)
