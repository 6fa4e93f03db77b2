"""What all example nodes share: reading messages, replying, and calling other nodes."""

import asyncio
import itertools
import json
import os
from typing import Any, Awaitable, Callable

Body = dict[str, Any]
Handler = Callable[[Body], Awaitable[Body | None]]


class Node:
    def __init__(self) -> None:
        self.name = ""
        self.all: list[str] = []
        self.handlers: dict[str, Handler] = {"init": self.init}
        self.ids = itertools.count(1)
        self.calls: dict[int, asyncio.Future[Body]] = {}
        self.tasks: set[asyncio.Future[None]] = set()  # asyncio keeps only weak references

    def handler(self, function: Handler) -> Handler:
        """Handles the messages whose type is the function's name. The function returns the reply's body."""
        self.handlers[function.__name__] = function
        return function

    async def init(self, body: Body) -> Body:
        self.name, self.all = body["node_id"], body["node_ids"]
        return {}

    def send(self, dest: str, body: Body) -> None:
        print(json.dumps({"src": self.name, "dest": dest, "body": body}), flush=True)

    async def call(self, dest: str, body: Body, timeout: float = 1) -> Body:
        """Returns the reply's body. If none comes, that is an error with the code 0."""
        msg_id = next(self.ids)
        self.calls[msg_id] = asyncio.get_running_loop().create_future()
        self.send(dest, body | {"msg_id": msg_id})
        try:
            return await asyncio.wait_for(self.calls[msg_id], timeout)
        except asyncio.TimeoutError:
            return {"type": "error", "code": 0, "text": f"{dest} did not answer"}
        finally:
            del self.calls[msg_id]

    def start(self, work: Awaitable[None]) -> None:
        task = asyncio.ensure_future(work)
        self.tasks.add(task)
        task.add_done_callback(self.tasks.discard)

    async def handle(self, src: str, body: Body) -> None:
        if "in_reply_to" in body:
            call = self.calls.get(body["in_reply_to"])
            if call is not None and not call.done():
                call.set_result(body)
            return
        reply = await self.handlers[body["type"]](body | {"src": src})
        if reply is not None and "msg_id" in body:
            self.send(src, {"type": body["type"] + "_ok"} | reply | {"in_reply_to": body["msg_id"]})

    async def serve(self) -> None:
        lines = asyncio.StreamReader(limit=2**24)
        protocol = asyncio.StreamReaderProtocol(lines)
        await asyncio.get_running_loop().connect_read_pipe(lambda: protocol, os.fdopen(0))
        async for line in lines:
            message = json.loads(line)
            self.start(self.handle(message["src"], message["body"]))

    def run(self) -> None:
        asyncio.run(self.serve())
