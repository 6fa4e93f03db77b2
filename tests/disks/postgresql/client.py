"""Keeps sets in one table."""
import json
import sys

import psycopg2

connection = None


def execute(op, cursor):
    if op["f"] == "setup":
        cursor.execute("create table if not exists sets (key text, value bigint, primary key (key, value))")
    elif op["f"] == "add":
        cursor.execute("insert into sets values (%s, %s)", [str(op["key"]), op["value"]])
        if op["value"] % 50 == 0:
            cursor.execute("checkpoint")
    elif op["f"] == "read":
        cursor.execute("select value from sets where key = %s", [str(op["key"])])
        return {"type": "ok", "value": [row[0] for row in cursor]}
    else:
        return {"type": "fail", "error": "unsupported"}
    return {"type": "ok"}


for line in sys.stdin:
    op = json.loads(line)
    try:
        if connection is None:
            connection = psycopg2.connect(host=op["nodes"][op["node"]], user="postgres", connect_timeout=2,
                                          tcp_user_timeout=op["timeout_ms"])
            connection.autocommit = True
        outcome = execute(op, connection.cursor())
    except psycopg2.Error as problem:
        outcome = {"type": "fail" if connection is None else "info", "error": str(problem).split("\n")[0]}
        connection = None
    print(json.dumps({"id": op["id"], **outcome}), flush=True)
