"""Adds numbers. The checker wants each acknowledged one in the last read of every node."""
import json
import os
import sys

if sys.argv[1] == "generate":
    for number in range(int(os.environ["ORDEAL_COUNT"])):
        print(json.dumps({"f": "add", "value": number}))
    print(json.dumps({"f": "read", "final": True}))
else:
    done = [op for op in map(json.loads, sys.stdin) if op["type"] == "ok"]
    added = {op["value"] for op in done if op["f"] == "add"}
    last_reads = {op["node"]: op for op in done if op["f"] == "read"}
    wrong = [op["index"] for op in last_reads.values() if not added <= set(op["value"])]
    print(json.dumps({"verdict": "invalid" if wrong else "valid", "operations": wrong}))
