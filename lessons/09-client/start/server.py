"""A store on one node. A line of JSON in, a line of JSON out."""
import itertools
import json
import os
import socket
import socketserver
import struct
import sys
import threading

own, path, disk, network = sys.argv[1:]
lock = threading.Lock()
data: dict[str, int] = {}
if os.path.exists(path) and disk == "keeps":
    data.update(json.loads(line) for line in open(path))
log = open(path, "a")
mishaps = {"get": itertools.cycle([None] * 9 + ["lose answer"]),
           "put": itertools.cycle([None] * 5 + ["lose answer", None, "lose request", None, "hang up"])}


def answer(request: dict) -> object:
    with lock:
        if request["do"] == "get":
            return data.get(request["key"])
        log.write(json.dumps([request["key"], request["value"]]) + "\n")
        log.flush()
        data[request["key"]] = request["value"]
        return "done"


class Connection(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        for line in self.rfile:
            request = json.loads(line)
            mishap = next(mishaps[request["do"]]) if network == "resets" else None
            reply = None if mishap == "lose request" else answer(request)
            if mishap in ("lose request", "lose answer"):  # Reset the connection, as a proxy might.
                self.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
                os.close(self.connection.detach())
            if mishap:
                return
            self.wfile.write(json.dumps(reply).encode() + b"\n")


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 128


Server((own, 7070), Connection).serve_forever()
