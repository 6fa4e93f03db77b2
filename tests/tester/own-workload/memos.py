"""Writes and reads one memo. The checker accepts only reads of what somebody wrote."""
import json
import os
import sys

READ = {"f": "read", "key": "memo"}
if sys.argv[1] == "generate":
    for n in range(int(os.environ["ORDEAL_COUNT"])):
        print(json.dumps({"f": "write", "key": "memo", "value": n} if n % 2 else READ))
    print(json.dumps({**READ, "final": True}))
else:
    history = [json.loads(line) for line in sys.stdin]
    written = [None] + [op["value"] for op in history if op["f"] == "write"]
    wrong = [op["index"] for op in history if op["f"] == "read" and op.get("value") not in written]
    print(json.dumps({"verdict": "invalid" if wrong else "valid", "operations": wrong}))
