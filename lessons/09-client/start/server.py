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
# With network=resets: when the request is executed, and what its client sees in place of an answer.
mishaps = {"get": itertools.cycle([None] * 9 + [("now", "reset")]),
           "put": itertools.cycle([None, None, None, ("late", "reset"), None, ("never", "silence"),
                                   None, ("late", "end"), None, ("never", "reset"),
                                   None, ("now", "reset"), None, ("never", "end")])}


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
            when, signal = mishap or ("now", "answer")
            reply = answer(request) if when == "now" else None
            if when == "late":  # As if a proxy passed it on after it had dropped the client.
                threading.Timer(0.2, answer, [request]).start()
            if signal == "answer":
                self.wfile.write(json.dumps(reply).encode() + b"\n")
            if signal == "reset":
                self.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
                os.close(self.connection.detach())
            if signal in ("reset", "end"):
                return


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 128


Server((own, 7070), Connection).serve_forever()
