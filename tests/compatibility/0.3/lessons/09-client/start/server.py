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
answers = itertools.count(1)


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
            reply = answer(json.loads(line))
            if network == "resets" and next(answers) % 10 == 0:  # Lose this answer, as a proxy might.
                self.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
                os.close(self.connection.detach())
                return
            self.wfile.write(json.dumps(reply).encode() + b"\n")


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 128


Server((own, 7070), Connection).serve_forever()
