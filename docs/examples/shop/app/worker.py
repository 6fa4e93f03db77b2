"""Ships orders. The variable MODE selects one of three versions:

lossy  drops the job in its hand when it is killed, or when the database is away.
safe   also ships, once a second, every order that the table lists as not shipped.
crash  is safe, but exits on an error and lets the platform restart it.
"""

import os
import signal
import sys
import time

import psycopg2
import redis  # type: ignore[import]

MODE = os.environ.get("MODE", "lossy")
# Without keepalives, it would wait for ever for the answer of a database that has lost power.
DATABASE = "host=db user=postgres connect_timeout=2 tcp_user_timeout=2000 keepalives_idle=1"

signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
queue = redis.Redis("queue", socket_timeout=2, socket_connect_timeout=1)
db = None
swept = 0.0
began = False
while True:
    try:
        job = queue.brpop("jobs", 1)
        if db is None:
            db = psycopg2.connect(DATABASE)
            db.autocommit = True
            db.cursor().execute(
                "create table if not exists orders (key text, id int, shipped bool, primary key (key, id))")
            began = True
        if job:
            time.sleep(0.02)  # The work of shipping.
            db.cursor().execute("update orders set shipped = true where key = %s and id = %s",
                                job[1].decode().split())
        if MODE != "lossy" and time.monotonic() > swept + 1:
            db.cursor().execute("update orders set shipped = true where not shipped")
            swept = time.monotonic()
    except (psycopg2.Error, redis.RedisError) as error:
        print("error:", str(error).strip(), flush=True)
        if MODE == "crash" and began:
            sys.exit(1)
        db = None
        time.sleep(0.3)
