"""A help desk with a job table, a slow worker, a capped feed and logins in a cache.

Run it as `desk.py web` or `desk.py worker`. It is correct, unless MODE is `lossy`: the worker then removes a
job before it has done it. With `split`, a ticket and its job are two transactions.
With FILE, the data is in that file of SQLite. OLD_ROWS fills the tables at first.
"""

import contextlib
import http.server
import os
import signal
import socketserver
import sqlite3
import sys
import time
import uuid

import psycopg2
import redis

FILE = os.environ.get("FILE")
ERRORS = (psycopg2.Error, sqlite3.Error, redis.RedisError)
DATABASE = "host=db user=postgres connect_timeout=2 tcp_user_timeout=2000 keepalives_idle=1"
KEY = "integer primary key autoincrement" if FILE else "bigserial primary key"
# The odd names must stay names in Ordeal's queries.
TABLES = f"""
create table if not exists tickets (id {KEY}, "ti""tle" text);
create table if not exists jobs (id {KEY}, ticket bigint references tickets);
create table if not exists "re'ceipts" (id {KEY}, ticket bigint references tickets);
create table if not exists feed (id {KEY}, title text)"""
cache = redis.Redis("cache", socket_timeout=1, socket_connect_timeout=1)


@contextlib.contextmanager
def transaction():
    db = sqlite3.connect(FILE, timeout=5) if FILE else psycopg2.connect(DATABASE)
    with contextlib.closing(db), db:
        cursor = db.cursor()

        def sql(text, *values):
            cursor.execute(text.replace("%s", "?") if FILE else text, values)
            return cursor.fetchall() if cursor.description else []
        yield sql


def answer(path, body, token):
    if path == "/login":
        token = uuid.uuid4().hex
        cache.set(token, 1)
        return 200, token
    if not cache.exists(token):
        return 401, "log in"
    with transaction() as sql:
        [[ticket]] = sql('insert into tickets ("ti""tle") values (%s) returning id', body)
        if os.environ.get("MODE") == "split":
            sql("commit; select pg_sleep(1); begin")
        sql("insert into jobs (ticket) values (%s)", ticket)
        [[entry]] = sql("insert into feed (title) values (%s) returning id", body)
        sql("delete from feed where id <= %s", entry - 25)
    return 201, "created"


class Handler(http.server.BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        try:
            status, text = answer(self.path, body, self.headers.get("Token", ""))
        except ERRORS as error:
            status, text = 503, str(error)
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())


def make_tables():
    with transaction() as sql:
        for statement in TABLES.split(";"):
            sql(statement)
        if os.environ.get("OLD_ROWS") and not sql("select 1 from tickets limit 1"):
            sql("set local session_replication_role = replica")  # Without a million checks of the key.
            sql('insert into tickets ("ti""tle") select md5(n::text) from generate_series(1, %s) n',
                int(os.environ["OLD_ROWS"]))
            sql("""insert into "re'ceipts" (ticket) select id from tickets""")


def work(held):
    """Finishes the held job, and returns the next one.

    Both are one transaction, so a worker with a backlog holds a job at whatever moment it is killed.
    """
    lossy = os.environ.get("MODE") == "lossy"
    time.sleep(float(os.environ.get("WORK_SECONDS", 0.15)))
    with transaction() as sql:
        for job, ticket in held:
            if lossy or sql("delete from jobs where id = %s returning id", job):
                sql("""insert into "re'ceipts" (ticket) values (%s)""", ticket)
        jobs = sql("select id, ticket from jobs order by id limit 1")
        if jobs and lossy:
            sql("delete from jobs where id = %s", jobs[0][0])
    return jobs


signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
if sys.argv[1] == "web":
    socketserver.ThreadingTCPServer.allow_reuse_address = True
    socketserver.ThreadingTCPServer(("", 8080), Handler).serve_forever()
has_tables, held = False, []
while True:
    try:
        if not has_tables:
            make_tables()
            has_tables = True
        held = work(held)
    except ERRORS as error:
        print("error:", str(error).strip(), flush=True)
        time.sleep(0.3)
