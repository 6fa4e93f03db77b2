"""`generate READS_PER_WRITE` prints the operations. `check` requires that reads return written versions."""
import collections
import json
import os
import random
import sys

PAGES = 8


def generate(reads_per_write: int) -> None:
    random.seed(os.environ["ORDEAL_SEED"])
    for number in range(int(os.environ["ORDEAL_COUNT"])):
        is_write = number % (reads_per_write + 1) == reads_per_write
        print(json.dumps({"f": "write" if is_write else "read", "key": random.randrange(PAGES)}))
    print(json.dumps({"f": "read", "key": 0, "final": True}))


def check() -> None:
    writes: collections.Counter[int] = collections.Counter()
    wrong = []
    for op in map(json.loads, sys.stdin):
        if (op["type"], op["f"]) == ("invoke", "write"):
            writes[op["key"]] += 1
        elif (op["type"], op["f"]) == ("ok", "read") and op["value"]["version"] > writes[op["key"]]:
            wrong.append(op["index"])
    print(json.dumps({"verdict": "invalid" if wrong else "valid", "operations": wrong,
                      "reason": f"{len(wrong)} reads returned a version that nobody had written."}))


generate(int(sys.argv[2])) if sys.argv[1] == "generate" else check()
