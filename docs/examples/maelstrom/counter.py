#!/usr/bin/env python3
"""A counter in the service seq-kv, for the workloads g-counter and pn-counter."""

from node import Body, Node

node = Node()


async def change(delta: int) -> Body:
    """A read of seq-kv may be stale. A compare-and-set that changes something is not, so each counts too."""
    while True:
        old = (await node.call("seq-kv", {"type": "read", "key": "sum"})).get("value", [0, 0])
        new = [old[0] + delta, old[1] + 1]
        request = {"type": "cas", "key": "sum", "from": old, "to": new, "create_if_not_exists": True}
        reply = await node.call("seq-kv", request)
        if reply["type"] == "cas_ok":
            return {"value": new[0]}
        if reply["code"] != 22:
            return reply


@node.handler
async def add(body: Body) -> Body:
    reply = await change(body["delta"])
    return {} if "value" in reply else reply


@node.handler
async def read(body: Body) -> Body:
    return await change(0)


node.run()
