"""A proxy that logs each request with the time, and a back end on the loopback address that it starts with an
empty environment. Wrong: the back end's ids are the time, so they repeat after a jump back.
With the mode `unix`, the back end listens on a Unix socket."""
import json
import socket
import subprocess
import sys
import time

from client import ask
from wire import MODE, fail, ok, serve


def back_end(address, family):
    with socket.create_server(address, family=family) as server:
        while True:
            with server.accept()[0] as connection:
                op = json.loads(connection.makefile().readline())
                time.sleep(0.002)
                answer = ok(time.time_ns() // 10**6) if op["f"] == "generate" else fail("unsupported")
                connection.sendall(json.dumps(answer).encode() + b"\n")


def forward(op):
    print(time.time(), op["f"])
    if MODE == "unix":
        with socket.socket(socket.AF_UNIX) as connection:
            connection.connect("\0back")
            connection.sendall(json.dumps(op).encode() + b"\n")
            return json.loads(connection.makefile().readline())
    return ask({**op, "nodes": {"back": "127.0.0.1"}, "node": "back"})


if MODE == "back-plain":
    back_end(("127.0.0.1", 7070), socket.AF_INET)
if MODE == "back-unix":
    back_end("\0back", socket.AF_UNIX)
subprocess.Popen([sys.executable, "-BS", __file__, "", "", "back-" + MODE, "", ""], env={})
serve(forward)
