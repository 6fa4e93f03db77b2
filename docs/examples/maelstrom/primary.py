#!/usr/bin/env python3
"""The first node keeps all data, and the others forward to it. That is consistent but not available.

It serves g-set, lin-kv, kafka and both kinds of transaction. With the argument `local`, each node keeps data
of its own instead, which is available but not consistent.
"""

import sys
from typing import Any

from node import Body, Node

node = Node()
data: dict[Any, Any] = {}
committed: dict[str, int] = {}


def transact(steps: list[list[Any]]) -> list[list[Any]]:
    for step in steps:
        kind, key, value = step
        if kind == "r":
            step[2] = data.get(key)
        else:
            data[key] = value if kind == "w" else data.get(key, []) + [value]
    return steps


def execute(body: Body) -> Body:
    match body:
        case {"type": "add", "element": element}:
            data[element] = True
        case {"type": "read" | "cas", "key": key} if key not in data:
            return {"type": "error", "code": 20, "text": "no such key"}
        case {"type": "read"}:
            return {"value": data[body["key"]] if "key" in body else list(data)}
        case {"type": "write", "key": key, "value": value}:
            data[key] = value
        case {"type": "cas", "key": key}:
            if data[key] != body["from"]:
                return {"type": "error", "code": 22, "text": "another value"}
            data[key] = body["to"]
        case {"type": "txn", "txn": steps}:
            return {"txn": transact(steps)}
        case {"type": "send", "key": key, "msg": message}:
            log = data.setdefault(key, [])
            log.append([len(log), message])
            return {"offset": len(log) - 1}
        case {"type": "poll", "offsets": offsets}:
            return {"msgs": {key: data.get(key, [])[offset:] for key, offset in offsets.items()}}
        case {"type": "commit_offsets", "offsets": offsets}:
            committed.update(offsets)
        case {"type": "list_committed_offsets", "keys": keys}:
            return {"offsets": {key: committed[key] for key in keys if key in committed}}
    return {}


async def execute_or_forward(body: Body) -> Body:
    if node.name == node.all[0] or "local" in sys.argv:
        return execute(body)
    return await node.call(node.all[0], body)


for name in ("add", "read", "write", "cas", "txn", "send", "poll", "commit_offsets",
             "list_committed_offsets"):
    node.handlers[name] = execute_or_forward
node.run()
