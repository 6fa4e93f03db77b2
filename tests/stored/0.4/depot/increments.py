"""Each client reads a register, and then writes one more. Copies each event to standard error."""
import json
import os
import sys

READ = {"f": "read", "key": "a" + os.environ["ORDEAL_SEED"]}
finals = iter([READ])
writes = {}

for line in sys.stdin:
    print(line, end="", file=sys.stderr, flush=True)
    event = json.loads(line)
    if event["event"] == "result":
        if event["f"] == "read" and event["type"] == "ok":
            writes[event["client"]] = {"f": "write", "key": event["key"], "value": (event["value"] or 0) + 1}
    elif event["event"] == "final":
        print(json.dumps(next(finals, None)), flush=True)
    else:
        print(json.dumps(writes.pop(event.get("client"), READ)), flush=True)
