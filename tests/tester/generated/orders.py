"""An own workload and its checker: each final list of a shelf has every acknowledged order.

Usage: orders.py generate | check
"""
import json
import os
import random
import sys

from notes import SETTINGS


def operation(f, shelf, **members):
    key = f"s{shelf}" if SETTINGS["own_keys"] else None
    return {"f": f, "key": key, "value": {"shelf": f"s{shelf}", **members}}


def generate():
    rng = random.Random(os.environ["ORDEAL_SEED"])
    shelves = range(SETTINGS["shelves"])
    yield from (operation("order", rng.choice(shelves), item=item)
                for item in range(int(os.environ["ORDEAL_COUNT"])))
    if SETTINGS["own_ping"]:
        yield {"f": "ping", "final": True}
    yield from ({**operation("list", shelf), "final": True} for shelf in shelves)


def check():
    done = [op for op in map(json.loads, sys.stdin) if op["type"] == "ok"]
    lists = [op["value"] for op in done if op["f"] == "list" and op.get("final")]
    lost = [op["index"] for op in done if op["f"] == "order" and any(
        op["value"]["shelf"] == each["shelf"] and op["value"]["item"] not in each["items"] for each in lists)]
    yield {"verdict": "invalid" if lost else "valid", "operations": lost}


for line in {"generate": generate, "check": check}[sys.argv[1]]():
    print(json.dumps(line))
