#!/usr/bin/env python3
"""Broadcasts once to everybody, and logs what it hears, with markup. Its argument is `crash`, or the number
of useless messages that it adds. Those are random, so that they do not compress."""
import base64
import json
import random
import sys

MARKUP = "</script><img src=x>"
seen, nodes = [], []
for line in sys.stdin:
    message = json.loads(line)
    me, body = message["dest"], message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    out = [(message["src"], reply)] if "msg_id" in body else []
    if body["type"] == "init":
        nodes = [node for node in body["node_ids"] if node != me]
        random.seed(me)
    if body["type"] == "read":
        reply["messages"] = seen
    if "message" in body:
        seen.append(body["message"])
        sys.stderr.write(f"heard {body['message']} {MARKUP}\n")
    if body["type"] == "broadcast":
        if sys.argv[1] == "crash":
            sys.exit("giving up")
        out += [(node, {"type": "tell", "message": body["message"], "x": MARKUP}) for node in nodes]
    if body["type"] == "topology" and me == "n1" and sys.argv[1] != "crash":
        out[:0] = [("n3", {"type": "noise", "x": base64.b64encode(random.randbytes(1400)).decode()})
                   for _ in range(int(sys.argv[1]))]
        out[:0] = [("n3", {"type": "append_entries", "term": 7})] * 2
    for dest, content in out:
        print(json.dumps({"src": me, "dest": dest, "body": content}), flush=True)
