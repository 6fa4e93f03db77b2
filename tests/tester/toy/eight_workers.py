"""A correct journal with eight workers. Each serves one connection until its client closes it."""
import contextlib
import json
import socket
import threading

from wire import HOST, replay, store


def work():
    while True:
        with contextlib.suppress(OSError, ValueError), listener.accept()[0] as connection:
            for line in connection.makefile():
                connection.sendall(json.dumps(store(json.loads(line))).encode() + b"\n")


replay()
listener = socket.create_server((HOST, 7070), backlog=1024)
for _ in range(8):
    threading.Thread(target=work).start()
