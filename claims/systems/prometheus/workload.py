"""`generate` prints the operations. `check` requires a failed request before the burn-rate alert."""
import json
import os
import sys

TURN = [{"f": "read", "key": "/"}, {"f": "read", "key": "/cart"}] * 2 + [{"f": "alerts"}]


def generate() -> None:
    for number in range(int(os.environ["ORDEAL_COUNT"])):
        print(json.dumps(TURN[number % len(TURN)]))
    print(json.dumps({"f": "read", "key": "/cart", "final": True}))


def check() -> None:
    wrong = []
    for op in map(json.loads, sys.stdin):
        if op["f"] == "read" and op["type"] in ("fail", "info"):
            break
        if (op["type"], op["f"]) == ("ok", "alerts") and op["value"]["burn"]:
            wrong.append(op["index"])
    print(json.dumps({"verdict": "invalid" if wrong else "valid", "operations": wrong,
                      "reason": f"The alert was seen {len(wrong)} times before any request had failed."}))


generate() if sys.argv[1] == "generate" else check()
