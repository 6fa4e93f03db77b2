"""A register with read, write and compare-and-set."""
import json
import sys


def step(op: dict) -> dict:
    state = op["state"]
    if op["f"] == "read":
        return {"legal": op["result"] == state, "reason": f"the register holds {json.dumps(state)}"}
    if op["f"] == "write":
        return {"legal": True, "state": op["value"]}
    if op["f"] != "cas":
        sys.exit(f"a register has no operation {op['f']}")
    expected, new = op["value"]
    if op["type"] == "fail":
        return {"legal": state != expected, "reason": "the register holds the expected value"}
    return {"legal": state == expected, "state": new, "reason": f"the register holds {json.dumps(state)}"}


print(json.dumps({"initial": None, "reads": ["read"], "errors": ["mismatch"]}), flush=True)
for line in sys.stdin:
    print(json.dumps(step(json.loads(line))), flush=True)
