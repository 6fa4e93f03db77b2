"""Adds to and reads sets in PostgreSQL. Only the primary serves them."""
import json
import select
import sys
import time

import psycopg2
import psycopg2.extensions as wire

connections = {}


def wait(connection, end):
    while (state := connection.poll()) != wire.POLL_OK:
        sides = ([connection], []) if state == wire.POLL_READ else ([], [connection])
        if not any(select.select(*sides, [], max(0, end - time.monotonic()))):
            raise psycopg2.OperationalError("timeout")


def perform(op):
    if op["f"] not in ("setup", "status", "add", "read"):
        return {"type": "fail", "error": "unsupported"}
    end, host, sent = time.monotonic() + op["timeout_ms"] / 1000, op["nodes"][op["node"]], False

    def sql(text, *values):
        cursor = connection.cursor()
        cursor.execute(text, values)
        wait(connection, end)
        return [row[0] for row in cursor] if cursor.description else None

    def timeline():
        return int(sql("select pg_walfile_name(pg_current_wal_lsn())")[0][:8], 16)

    try:
        connection = connections.pop(host, None) or psycopg2.connect(host=host, user="postgres", async_=True)
        wait(connection, end)
        is_standby = sql("select pg_is_in_recovery()")[0]
        if op["f"] == "status":
            answer = {"type": "ok", "value": None if is_standby else timeline()}
        elif is_standby:
            answer = {"type": "fail", "error": "not_leader"}
        elif op["f"] == "setup":
            answer = {"type": "ok", "value": sql("create table if not exists sets (k text, v int)")}
        elif op["f"] == "read":
            answer = {"type": "ok", "value": sql("select v from sets where k = %s", op["key"])}
        else:
            sent = True
            sql("insert into sets values (%s, %s)", op["key"], op["value"])
            # A primary that stops waiting for its standby commits with only a warning.
            answer = {"type": "info", "error": "not replicated"} if connection.notices else {"type": "ok"}
        del connection.notices[:]
        connections[host] = connection
        return answer
    except psycopg2.Error as error:
        return {"type": "info" if sent else "fail", "error": str(error)}


for line in sys.stdin:
    operation = json.loads(line)
    print(json.dumps({"id": operation["id"], **perform(operation)}), flush=True)
