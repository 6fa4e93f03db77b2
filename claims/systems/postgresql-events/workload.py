"""`generate` prints the operations. `check` requires every acknowledged event in the final view."""
import json
import os
import sys

APPENDS_PER_PROJECTION = 4


def generate() -> None:
    for number in range(int(os.environ["ORDEAL_COUNT"])):
        is_append = number % (APPENDS_PER_PROJECTION + 1) > 0
        print(json.dumps({"f": "append", "value": number} if is_append else {"f": "project"}))
    print(json.dumps({"f": "project", "final": True}))


def check() -> None:
    done = [op for op in map(json.loads, sys.stdin) if op["type"] == "ok"]
    views = [set(op["value"]) for op in done if op.get("final")]
    if not views:
        print(json.dumps({"verdict": "unknown", "reason": "The view was not read at the end."}))
        return
    skipped = [op["index"] for op in done if op["f"] == "append" and op["value"] not in views[-1]]
    print(json.dumps({"verdict": "invalid" if skipped else "valid", "operations": skipped,
                      "reason": f"The view lacks {len(skipped)} acknowledged events."}))


generate() if sys.argv[1] == "generate" else check()
