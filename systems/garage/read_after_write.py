"""Checks that a listing has every object whose upload was acknowledged before the listing began.

set-full-linearizable would demand too much: an upload without a quorum may appear and vanish again.
"""
import collections
import json
import sys
from typing import Iterable


def check(history: Iterable[dict]) -> dict:
    uploads: dict[str, list[dict]] = collections.defaultdict(list)
    acknowledged_before: dict[int, int] = {}  # By process: how many uploads its listing must have.
    for op in history:
        step = op.get("f"), op.get("type")
        if step == ("add", "ok"):
            uploads[op["key"]].append(op)
        elif step == ("read", "invoke"):
            acknowledged_before[op["process"]] = len(uploads[op["key"]])
        elif step == ("read", "ok"):
            listed = set(op["value"])
            for upload in uploads[op["key"]][:acknowledged_before[op["process"]]]:
                if upload["value"] not in listed:
                    return {"verdict": "invalid", "operations": [upload["index"], op["index"]],
                            "reason": f"a listing lacks {upload['value']}, which was uploaded before it"}
    return {"verdict": "valid", "reason": "each listing has all uploads that were acknowledged before it"}


if __name__ == "__main__":
    print(json.dumps(check(map(json.loads, sys.stdin))))
