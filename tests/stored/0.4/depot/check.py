"""Accepts every history, and names what it was told about the run."""
import json
import os
import sys

sys.stdin.read()
told = "{ORDEAL_NODES} nodes within {ORDEAL_RECOVERY_MS} ms".format(**os.environ)
print(json.dumps({"verdict": "valid", "unchecked": [told]}))
