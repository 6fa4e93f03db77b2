#!/usr/bin/env python3
"""A whole node without a library, for the workloads echo and unique-ids."""

import json
import sys
import uuid

for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "echo":
        reply["echo"] = body["echo"]
    if body["type"] == "generate":
        reply["id"] = uuid.uuid4().hex
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": reply}), flush=True)
