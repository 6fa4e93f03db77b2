"""POST /orders/KEY/ID accepts an order. GET /orders/KEY lists the orders that a worker has shipped."""

import http.server
import json
import signal
import socketserver
import sys
from typing import Any

import psycopg2.pool
import redis  # type: ignore[import]

queue = redis.Redis("queue", socket_timeout=1, socket_connect_timeout=1)
pool = psycopg2.pool.ThreadedConnectionPool(
    0, 40, "host=db user=postgres connect_timeout=2 tcp_user_timeout=2000 keepalives_idle=1")
pool.minconn = 6  # Set afterwards, so that the server starts without the database.


def sql(text: str, *values: object) -> list[Any]:
    db = pool.getconn()
    try:
        db.autocommit = True
        with db.cursor() as cursor:
            cursor.execute(text, values)
            rows: list[Any] = cursor.fetchall() if cursor.description else []
    except psycopg2.Error:
        pool.putconn(db, close=True)
        raise
    pool.putconn(db)
    return rows


def answer(method: str, path: list[str]) -> object:
    if path[0] == "live":
        return "ok"
    if method == "POST":
        sql("insert into orders values (%s, %s, false) on conflict do nothing", path[1], int(path[2]))
        queue.lpush("jobs", f"{path[1]} {path[2]}")
        return "accepted"
    return [row[0] for row in sql("select id from orders where key = %s and shipped order by id", path[1])]


class Handler(http.server.BaseHTTPRequestHandler):
    def log_message(self, format: str, *args: Any) -> None:
        pass

    def do_GET(self) -> None:
        try:
            status, body = 200, answer(self.command, self.path.strip("/").split("/"))
        except (psycopg2.Error, redis.RedisError) as error:
            status, body = 503, str(error)
        except (IndexError, ValueError):
            status, body = 404, "not found"
        data = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    do_POST = do_GET


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 128


signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
Server(("0.0.0.0", 8080), Handler).serve_forever()
