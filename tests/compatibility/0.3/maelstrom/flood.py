#!/usr/bin/env python3
"""Broadcast by flooding. It sends each message once, so a partition loses some for good."""

from node import Body, Node

node = Node()
neighbours: list[str] = []
seen: set[int] = set()


@node.handler
async def topology(body: Body) -> Body:
    neighbours[:] = body["topology"][node.name]
    return {}


@node.handler
async def broadcast(body: Body) -> Body:
    if body["message"] not in seen:
        seen.add(body["message"])
        for neighbour in neighbours:
            if neighbour != body["src"]:
                node.send(neighbour, {"type": "broadcast", "message": body["message"]})
    return {}


@node.handler
async def read(body: Body) -> Body:
    return {"messages": sorted(seen)}


node.run()
