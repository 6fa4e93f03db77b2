"""A till with one flaw for each MODE. With FIXED set, it makes up for the flaw when it starts.

status: a timer in memory marks an order as paid. delete: such a timer removes a token.
balance: the balance and the row of the ledger are two transactions.
stores: each order also goes to Redis, which a kill empties unless it is FIXED.
jobs: it is correct. It has a cache, and workers that count their attempts and sign their jobs.
counters: it reads and then writes a sum in SQLite, and one in Redis.
migrate: it makes the tables, and ends. In the mode `migrated`, the till cannot start without them.
"""
import contextlib
import http.server
import os
import signal
import socketserver
import sqlite3
import sys
import threading
import time
import uuid

import redis

MODE = sys.argv[1] if len(sys.argv) > 1 else os.environ["MODE"]
FIXED = bool(os.environ.get("FIXED"))
TABLES = """
pragma journal_mode = wal;
create table if not exists orders (id integer primary key, name text, "st<b>atus" text, made_at text);
create table if not exists tokens (name text);
create table if not exists jobs (id integer primary key, name text, state text, attempts int, worker text,
                                 lease real);
create table if not exists accounts as select 0 as balance"""
DRIFT = "select balance - 10 * (select count(*) from orders) from accounts"
cache = redis.Redis("cache", socket_timeout=1, socket_connect_timeout=1, password="quince-3141")


def sql(text, *values):
    with contextlib.closing(sqlite3.connect("/data/till.db", timeout=5)) as db, db:
        return db.execute(text, values).fetchall()


def later(*statement):
    threading.Timer(1.5, sql, statement).start()


def store(name):
    if MODE == "balance":
        sql("update accounts set balance = balance + 10")
        time.sleep(0.5)
    sql("insert into orders values (null, ?, ?, datetime())", name, "due" if MODE == "status" else "paid")
    if MODE == "status":
        later("""update orders set "st<b>atus" = 'paid' where name = ?""", name)
    if MODE == "delete":
        sql("insert into tokens values (?)", name)
        later("delete from tokens where name = ?", name)
    if MODE == "counters":
        [[balance]], sold = sql("select balance from accounts"), int(cache.get("sold") or 0)
        time.sleep(0.2)
        sql("update accounts set balance = ?", balance + 10)
        cache.set("sold", sold + 1)
    if MODE == "stores":
        cache.rpush("orders", name)
    if MODE == "jobs":
        sql("insert into jobs values (null, ?, 'open', 0, null, 0)", name)
        with contextlib.suppress(redis.RedisError):
            cache.set(f"order:{name}", '{"status": "paid"}', ex=3600)


def work():
    signature = uuid.uuid4().hex[:6]
    while True:
        jobs = sql("""update jobs set attempts = attempts + 1, worker = ?, lease = ? where id =
                      (select min(id) from jobs where state = 'open' and lease < ?) returning id""",
                   signature, time.time() + 2, time.time())
        time.sleep(0.1)
        for [job] in jobs:
            sql("update jobs set state = 'done' where id = ?", job)


class Handler(http.server.BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def do_POST(self):
        store(self.rfile.read(int(self.headers["Content-Length"])).decode())
        self.send_response(201)
        self.end_headers()


signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
if MODE == "drift":
    sys.exit(print(*[f"drift {drift}" for [drift] in sql(DRIFT) if drift], end=""))
for statement in TABLES.split(";") if MODE != "migrated" else [DRIFT]:
    sql(statement)
if MODE == "migrate":
    sys.exit()
if MODE == "worker":
    work()
if FIXED:
    sql("""update orders set "st<b>atus" = 'paid'""")
    sql("delete from tokens")
    sql("update accounts set balance = 10 * (select count(*) from orders)")
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("", 8080), Handler).serve_forever()
