"""The wallet's two requests. Each returns True if it is accepted, and False if it is refused.

`with connect() as db, db, db.cursor() as sql:` opens a connection and a transaction.
The end of the block commits.
"""

from collections.abc import Callable
from typing import Any

import psycopg2

TABLES = """
CREATE TABLE users (id serial PRIMARY KEY, login text NOT NULL);
CREATE TABLE payments (id serial PRIMARY KEY, reference text NOT NULL, amount integer NOT NULL);
CREATE TABLE balances (id serial PRIMARY KEY, amount integer NOT NULL);
INSERT INTO balances (amount) VALUES (0);
"""


def sign_up(connect: Callable[[], Any], login: str) -> bool:
    with connect() as db, db, db.cursor() as sql:
        sql.execute("SELECT 1 FROM users WHERE login = %s", [login])
        if sql.fetchone():
            return False
        sql.execute("INSERT INTO users (login) VALUES (%s)", [login])
    return True


def top_up(connect: Callable[[], Any], reference: str) -> bool:
    for _attempt in range(3):
        try:
            with connect() as db, db, db.cursor() as sql:
                sql.execute("INSERT INTO payments (reference, amount) VALUES (%s, 10)", [reference])
                sql.execute("UPDATE balances SET amount = amount + 10")
            return True
        except (psycopg2.OperationalError, psycopg2.InterfaceError):
            continue  # The connection broke.
    return False
