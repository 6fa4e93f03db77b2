"""The wallet's web server. `server.py DATABASE_HOST`. Leave it as it is: your work is in wallet.py."""

import json
import sys
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import psycopg2
import psycopg2.extras
import wallet


def connect() -> Any:
    return closing(psycopg2.connect(host=sys.argv[1], user="postgres", sslmode="disable"))


def all_rows() -> dict[str, list[dict[str, Any]]]:
    tables = {}
    with connect() as db, db.cursor(cursor_factory=psycopg2.extras.RealDictCursor) as sql:
        for name in "users", "payments", "balances":
            sql.execute(f"SELECT * FROM {name}")
            tables[name] = sql.fetchall()
    return tables


def audit(needs_unique_references: bool) -> str:
    tables = all_rows()
    references = [row["reference"] for row in tables["payments"]]
    if needs_unique_references and len(set(references)) < len(references):
        return "one reference has two payments"
    paid = sum(row["amount"] for row in tables["payments"])
    balance = sum(row["amount"] for row in tables["balances"])
    return "" if paid == balance else f"the payments add up to {paid}, but the balance is {balance}"


class Handler(BaseHTTPRequestHandler):
    def reply(self, status: int, text: str) -> None:
        self.send_response(status)
        self.end_headers()
        self.wfile.write(text.encode())

    def do_GET(self) -> None:
        path, _, references = self.path.partition("?")
        if path == "/audit":
            self.reply(200, audit(references == "unique"))
        else:
            self.reply(200, json.dumps(all_rows(), default=str))

    def do_POST(self) -> None:
        word = self.rfile.read(int(self.headers["Content-Length"])).decode()
        try:
            if self.path == "/create-tables":
                with connect() as db, db, db.cursor() as sql:
                    sql.execute(wallet.TABLES)
                is_accepted = True
            else:
                is_accepted = {"/sign-up": wallet.sign_up, "/top-up": wallet.top_up}[self.path](connect, word)
            self.reply(200 if is_accepted else 409, "")
        except psycopg2.Error as error:
            self.log_error("%s", error)
            self.reply(500, str(error))


ThreadingHTTPServer(("", 8080), Handler).serve_forever()
