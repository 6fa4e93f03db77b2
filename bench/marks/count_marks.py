#!/usr/bin/python3
"""count_marks.py ORDEAL postgres|postgres-keys|mongo ROWS: times the counts of marks among old rows.

Run it in tests/applications/documents/with. It makes the counts of a run of 20 rounds and 1,000 writes.
`postgres-keys` has a second table as large, which refers to the first.
"""

import json
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

PSQL = ["psql", "-q", "-h", "127.0.0.1", "-U", "postgres", "-c"]
MONGOSH = ["mongosh", "--quiet", "app", "--eval"]
ROUNDS = 20
WRITES = 1000


def postgres_rows(first: int, count: int, text: str, has_keys: bool) -> list[str]:
    return [*PSQL, f"""create table if not exists orders (id int primary key, customer text, status text,
          amount int, made timestamptz);
        create table if not exists invoices (id int primary key, orders int references orders);
        set session_replication_role = replica;
        insert into orders select {first} + n, {text}, 'paid', n, now() from generate_series(1, {count}) n;
        insert into invoices select id, id from orders where id > {first} and {has_keys}; analyze"""]


def mongo_rows(count: int, text: str) -> list[str]:
    return [*MONGOSH, f"""db.one.drop(); db.one.insertOne({{}}); db.one.aggregate([
        {{$project: {{k: {{$range: [0, {count}, 1000]}}}}}}, {{$unwind: '$k'}},
        {{$project: {{n: {{$range: ['$k', {{$min: [{count}, {{$add: ['$k', 1000]}}]}}]}}}}}},
        {{$unwind: '$n'}},
        {{$project: {{_id: 0, customer: {text}, status: 'paid', amount: '$n', made: '$$NOW'}}}},
        {{$merge: 'orders'}}]).toArray()"""]


def processor_seconds(container: str) -> float:
    socket = os.environ["DOCKER_HOST"].removeprefix("unix://")
    url = f"http://localhost/containers/{container}/stats?stream=false&one-shot=true"
    stats = json.loads(subprocess.check_output(["curl", "-s", "--unix-socket", socket, url]))
    return float(stats["cpu_stats"]["cpu_usage"]["total_usage"]) / 1e9


def measure(ordeal: Path, container: str, folder: Path, add_marks: list[list[str]]) -> None:
    inside = ["docker", "exec", "-i", container]
    settings = {"mark_prefix": "mkabcde", "scratch": str(folder),
                "containers": [{"component": "db", "node": "n1", "exec": inside}]}
    (folder / "settings").write_text(json.dumps(settings))
    whole: dict[str, object] = {"all_tables": True, "last": 8}
    places = ["orders", "invoices"][:1 + ("keys" in sys.argv[2])]
    recent: dict[str, object] = {"places": places, "last": WRITES}
    stages: list[list[dict[str, object]]] = [
        [whole, whole, {**whole, "surveys": True}, whole],
        [recent] * 2 * ROUNDS + [{**recent, "all_tables": True, "all_rows": True, "surveys": True}]]
    costs = []
    with subprocess.Popen([ordeal, "command-client", folder / "settings"], text=True, stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE) as client:
        assert client.stdin and client.stdout
        for command, requests in zip(add_marks, stages):
            subprocess.run([*inside, *command], check=True, input=b"", stdout=subprocess.DEVNULL)
            for value in requests:
                used, began = processor_seconds(container), time.monotonic()
                print(json.dumps({"id": 1, "f": "count-marks", "timeout_ms": 300000, "value": value}),
                      file=client.stdin, flush=True)
                answer = json.loads(client.stdout.readline())
                costs.append((time.monotonic() - began, processor_seconds(container) - used))
                assert answer["value"]["places"]["orders"] == [[1, value["last"], 1]], answer
        peak = next(line for line in Path(f"/proc/{client.pid}/status").open() if line.startswith("VmHWM"))
    walls, processors = zip(*costs)
    print(f"{len(costs)} counts: {sum(walls):.1f} s, the last {walls[-1]:.1f} s. "
          f"Processor time in the container: {sum(processors):.1f} s, the last {processors[-1]:.1f} s. "
          f"Ordeal's memory: {peak.split()[1]} kB")


def main(ordeal: Path, store: str, rows: int) -> None:
    if store == "mongo":
        image, ready = "documents.local/mongo:8", [*MONGOSH, "1"]
        old = mongo_rows(rows, "{$concat: ['c9f0f895fb98ab9159f51fd0297', {$toString: '$n'}]}")
        mark = "{$concat: ['mkabcde', {$substr: [{$toString: {$add: ['$n', %d]}}, 1, 7]}]}"
        marks = [mongo_rows(count, mark % (10_000_001 + first)) for first, count in ((0, 8), (8, WRITES - 8))]
    else:
        image, ready = "shop.local/postgres:15", [*PSQL, "select"]
        old = postgres_rows(0, rows, "md5(n::text)", "keys" in store)
        marks = [postgres_rows(rows + first, count, f"'mkabcde' || lpad(({first} + n)::text, 7, '0')",
                               "keys" in store) for first, count in ((0, 8), (8, WRITES - 8))]
    start = ["docker", "run", "--detach", "--network=none", f"--volume={ordeal.parent}:/ordeal/bin:ro", image]
    container = subprocess.check_output(start, text=True).strip()
    try:
        while subprocess.run(["docker", "exec", container, *ready], capture_output=True).returncode != 0:
            time.sleep(1)
        subprocess.run(["docker", "exec", container, *old], check=True, stdout=subprocess.DEVNULL)
        with tempfile.TemporaryDirectory() as folder:
            measure(ordeal, container, Path(folder), marks)
    finally:
        subprocess.run(["docker", "rm", "-fv", container], stdout=subprocess.DEVNULL, check=False)


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    main(Path(sys.argv[1]).resolve(), sys.argv[2], int(sys.argv[3]))
