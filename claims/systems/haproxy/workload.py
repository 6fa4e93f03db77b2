"""`generate POISONERS` prints the requests. `check` requires that each got its own answer."""
import json
import os
import sys

SESSIONS = 96
TENANTS = 8


def generate(poisoners: int) -> None:
    for number in range(int(os.environ["ORDEAL_COUNT"])):
        session = (number + int(os.environ["ORDEAL_SEED"])) * 37 % SESSIONS
        print(json.dumps({"f": "poison" if session % TENANTS < poisoners else "read", "key": session}))
    print(json.dumps({"f": "read", "key": TENANTS - 1, "final": True}))


def check() -> None:
    wrong = [op["index"] for op in map(json.loads, sys.stdin)
             if op["type"] == "ok" and op["f"] == "read" and op["value"]["path"] != f"/read/{op['key']}"]
    print(json.dumps({"verdict": "invalid" if wrong else "valid", "operations": wrong,
                      "reason": f"{len(wrong)} requests got the answer to another request."}))


if __name__ == "__main__":
    generate(int(sys.argv[2])) if sys.argv[1] == "generate" else check()
