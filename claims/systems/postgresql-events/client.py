"""Appends events, and runs their projection. The arguments are the options `position` and `think_ms`."""
import json
import random
import sys
import time
from typing import Any

import psycopg2

POSITION, THINK_MS = sys.argv[1], float(sys.argv[2])
SET_UP = """create table if not exists events
  (id bigserial, transaction bigint default txid_current(), value int);
create table if not exists view (value int);
create table if not exists projection as select 0::bigint as position"""
# Every transaction below a snapshot's xmin has ended, so no event can still appear below it.
IS_SETTLED = "true" if POSITION == "id" else "transaction < txid_snapshot_xmin(txid_current_snapshot())"
PROJECT = f"""with new as
  (select * from events where {POSITION} > (select position from projection) and {IS_SETTLED}),
copied as (insert into view select value from new)
update projection set position = coalesce((select max({POSITION}) from new), position)"""
# The percentage of the events behind the projection's position that the view lacks.
SKIPPED = f"""select coalesce(avg(100 * (value not in (select value from view))::int), 0)
from events where {POSITION} <= (select position from projection)"""
connection = None


def execute(cursor: Any, op: dict[str, Any]) -> Any:
    if op["f"] == "setup":
        cursor.execute(SET_UP)
    elif op["f"] == "append":
        cursor.execute("insert into events (value) values (%s)", (op["value"],))
        time.sleep(random.random() * THINK_MS / 1000)
    else:
        cursor.execute("lock table projection")  # There is one projection, whichever client runs it.
        cursor.execute(PROJECT)
        cursor.execute("select array(select value from view)" if op.get("final") else SKIPPED)
        result = cursor.fetchone()[0]
        return result if op.get("final") else {"skipped": round(float(result), 2)}
    return op.get("value")


for line in sys.stdin:
    op = json.loads(line)
    answer: dict[str, Any] = {"type": "fail", "error": "unsupported"}
    try:
        if op["f"] != "status":
            if connection is None:
                connection = psycopg2.connect(host=op["nodes"]["n1"], user="postgres", connect_timeout=2)
            with connection:
                answer = {"type": "ok", "value": execute(connection.cursor(), op)}
    except psycopg2.Error as error:
        answer, connection = {"type": "info", "error": str(error).strip()}, None
    print(json.dumps({"id": op["id"], **answer}), flush=True)
