"""`generate` prints the reads. `check` requires that each error is within the limit that chrony gave."""
import json
import os
import sys

if sys.argv[1] == "generate":
    print('{"f": "read"}\n' * int(os.environ["ORDEAL_COUNT"]) + '{"f": "read", "final": true}')
else:
    wrong = [op["index"] for op in map(json.loads, sys.stdin) if (op["type"], op["f"]) == ("ok", "read")
             and op["value"]["error"] > op["value"]["limit"] + op["value"]["uncertainty"]]
    print(json.dumps({"verdict": "invalid" if wrong else "valid", "operations": wrong,
                      "reason": f"{len(wrong)} times were further off than chrony allowed for."}))
