"""Writes and reads a register, and names a probe of its own."""
import json
import os

print(json.dumps({"f": "read", "key": "door", "probe": True}))
print(json.dumps({"f": "read", "key": "visits", "final": True}))
for i in range(int(os.environ["ORDEAL_COUNT"])):
    print(json.dumps({"f": "read", "key": "visits"} if i % 2 else {"f": "write", "key": "visits", "value": i + 1}))
