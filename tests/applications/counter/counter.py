"""Counts requests in Redis, in several ways. `counter.py REDIS_HOST`."""

import asyncio
import functools
import sys
from collections import deque


class Connection:
    """Sends each command at once, whoever else waits for a reply, as ioredis and Lettuce do."""

    def __init__(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.writer = writer
        self.waiting: deque[asyncio.Future[bytes]] = deque()
        self.listener = asyncio.create_task(self.listen(reader))

    async def listen(self, reader: asyncio.StreamReader) -> None:
        while line := await reader.readline():
            if line.startswith(b"$"):
                line = b"0" if line.startswith(b"$-") else await reader.readline()
            self.waiting.popleft().set_result(line.strip(b":\r\n"))

    async def send(self, *commands: str) -> list[bytes]:
        replies = [asyncio.get_running_loop().create_future() for _ in commands]
        self.waiting.extend(replies)
        self.writer.write("".join(
            f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)
            for words in map(str.split, commands)).encode())
        return await asyncio.gather(*replies)


async def connect() -> Connection:
    return Connection(*await asyncio.open_connection(sys.argv[1], 6379))


async def increment(redis: Connection) -> None:
    count, = await redis.send("GET count")
    await redis.send(f"SET count {int(count) + 1}")


async def serve(redis: Connection, lock: asyncio.Lock, reader: asyncio.StreamReader,
                writer: asyncio.StreamWriter) -> None:
    request = await reader.read(4096)
    if b" /shared " in request:
        await increment(redis)
    elif b" /locked " in request:
        async with lock:
            await increment(redis)
    elif b" /pipelined " in request:
        # Only a request that runs between the INCR and the DECR of another is not counted.
        own = await connect()
        running, _ = await own.send("INCR running", "DECR running")
        await own.send(f"INCRBY count {int(running == b'1')}")
        own.writer.close()
    count, = await redis.send("GET count") if b" /rows " in request else [b""]
    writer.write(b"HTTP/1.0 200 OK\r\n\r\ncount " + count)
    writer.close()


async def main() -> None:
    while True:
        try:
            redis = await connect()
            break
        except OSError:
            await asyncio.sleep(0.1)
    server = await asyncio.start_server(functools.partial(serve, redis, asyncio.Lock()), port=8080)
    await server.serve_forever()


asyncio.run(main())
