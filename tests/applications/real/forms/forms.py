"""One request for each defence against races. With BROKEN=yes, each lacks its defence."""

import itertools
import os
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg2
import pymysql

IS_BROKEN = os.environ["BROKEN"] == "yes"
DRIVER = psycopg2 if os.environ["DB"].startswith("postgres") else pymysql
rooms = itertools.count(1)


class RefusedError(Exception):
    pass


def transaction(work, level=None):
    with closing(DRIVER.connect(host="db", user="forms", password="damson-3141", database="forms")) as db:
        sql = db.cursor()
        if level:
            sql.execute(f"SET TRANSACTION ISOLATION LEVEL {level}")
        work(sql)
        db.commit()


def one(sql, query, *values):
    sql.execute(query, values)
    return sql.fetchone()


def create(_mark, _room):
    def work(sql):
        unique = "" if IS_BROKEN else "UNIQUE"
        sql.execute(f"CREATE TABLE users (id serial PRIMARY KEY, login varchar(40) {unique})")
        sql.execute("CREATE TABLE orders (id serial PRIMARY KEY, buyer varchar(40))")
        sql.execute("CREATE TABLE bookings (id serial PRIMARY KEY, room_id integer, guest varchar(40))")
        sql.execute("CREATE TABLE stock (item varchar(40) PRIMARY KEY, amount integer, version integer)")
        sql.execute("INSERT INTO stock "
                    "VALUES ('locked', 9000, 0), ('versioned', 9000, 0), ('atomic', 9000, 0)")
    transaction(work)


def unique_index(mark, _room):
    def work(sql):
        if one(sql, "SELECT 1 FROM users WHERE login = %s", mark):
            raise RefusedError
        sql.execute("INSERT INTO users (login) VALUES (%s)", [mark])
    transaction(work)


def row_lock(mark, _room):
    def work(sql):
        lock = "" if IS_BROKEN else " FOR UPDATE"
        (amount,) = one(sql, "SELECT amount FROM stock WHERE item = 'locked'" + lock)
        sql.execute("INSERT INTO orders (buyer) VALUES (%s)", [mark])
        sql.execute("UPDATE stock SET amount = %s WHERE item = 'locked'", [amount - 1])
    transaction(work)


def optimistic(mark, _room):
    def work(sql):
        amount, version = one(sql, "SELECT amount, version FROM stock WHERE item = 'versioned'")
        sql.execute("UPDATE stock SET amount = %s, version = %s WHERE item = 'versioned' AND version = %s",
                    [amount - 1, version + 1, version])
        if sql.rowcount == 0 and not IS_BROKEN:
            raise RefusedError
        sql.execute("INSERT INTO orders (buyer) VALUES (%s)", [mark])
    transaction(work)


def atomic(_mark, _room):
    def work(sql):
        amount = one(sql, "SELECT amount FROM stock WHERE item = 'atomic'")[0] if IS_BROKEN else "amount"
        sql.execute(f"UPDATE stock SET amount = {amount} - 1 WHERE item = 'atomic'")
    transaction(work)


def serializable(mark, room):
    def work(sql):
        if one(sql, "SELECT 1 FROM bookings WHERE room_id = %s", room):
            raise RefusedError
        sql.execute("INSERT INTO bookings (room_id, guest) VALUES (%s, %s)", [room, mark])
    transaction(work, "REPEATABLE READ" if IS_BROKEN else "SERIALIZABLE")


def retried(mark, room):
    for _attempt in range(4):
        try:
            return serializable(mark, room)
        except DRIVER.Error:
            continue
    return serializable(mark, room)


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        name, _, room = self.path[1:].partition("?")
        mark = self.rfile.read(int(self.headers["Content-Length"])).decode()
        status, text = 200, ""
        try:
            text = str(next(rooms)) if name == "room" else globals()[name](mark, room) or ""
        except RefusedError:
            status = 409
        except DRIVER.Error:
            status = 500
        self.send_response(status)
        self.end_headers()
        self.wfile.write(text.encode())


ThreadingHTTPServer(("", 8080), Handler).serve_forever()
