"""A proxy that logs each request with the time, and a back end on the loopback address that it starts with an
empty environment. Wrong: the back end's ids are the time, so they repeat after a jump back."""
import json
import socket
import subprocess
import sys
import time

from client import ask
from wire import MODE, fail, ok, serve


def back_end():
    with socket.create_server(("127.0.0.1", 7070)) as server:
        while True:
            with server.accept()[0] as connection:
                op = json.loads(connection.makefile().readline())
                time.sleep(0.002)
                answer = ok(time.time_ns() // 10**6) if op["f"] == "generate" else fail("unsupported")
                connection.sendall(json.dumps(answer).encode() + b"\n")


def forward(op):
    print(time.time(), op["f"])
    return ask({**op, "nodes": {"back": "127.0.0.1"}, "node": "back"})


if MODE == "back":
    back_end()
subprocess.Popen([sys.executable, "-BS", __file__, "", "", "back", "", ""], env={})
serve(forward)
