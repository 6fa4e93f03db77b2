#!/usr/bin/env python3
"""Broadcast that survives partitions. It repeats each message until the neighbour acknowledges it."""

import asyncio

from node import Body, Node

node = Node()
seen: set[int] = set()
unacknowledged: dict[str, set[int]] = {}


def learn(messages: set[int], source: str) -> None:
    for neighbour, waiting in unacknowledged.items():
        if neighbour != source:
            waiting |= messages - seen
    seen.update(messages)


async def keep_informed(neighbour: str) -> None:
    waiting = unacknowledged[neighbour]
    while True:
        await asyncio.sleep(0.05)
        if batch := sorted(waiting):
            reply = await node.call(neighbour, {"type": "gossip", "messages": batch}, timeout=0.5)
            if reply["type"] == "gossip_ok":
                waiting.difference_update(batch)


@node.handler
async def topology(body: Body) -> Body:
    for neighbour in body["topology"][node.name]:
        if neighbour not in unacknowledged:
            unacknowledged[neighbour] = set(seen)
            node.start(keep_informed(neighbour))
    return {}


@node.handler
async def broadcast(body: Body) -> Body:
    learn({body["message"]}, body["src"])
    return {}


@node.handler
async def gossip(body: Body) -> Body:
    learn(set(body["messages"]), body["src"])
    return {}


@node.handler
async def read(body: Body) -> Body:
    return {"messages": sorted(seen)}


if __name__ == "__main__":
    node.run()
