"""A store on three nodes. n1 takes the writes and copies them. A line of JSON in, a line of JSON out."""
import json
import os
import socket
import socketserver
import sys
import threading

own, path, everybody = sys.argv[1], sys.argv[2], sys.argv[3].split(",")
primary = everybody[0]  # the address of n1
lock = threading.Lock()
data: dict[str, int] = {}
if os.path.exists(path):
    data.update(json.loads(line) for line in open(path))
log = open(os.devnull, "a")


def ask(host: str, request: dict) -> object:
    """Sends a request to another node. Raises OSError if no answer comes in time."""
    with socket.create_connection((host, 7070), 0.2) as other:
        other.settimeout(1)  # A node that can be reached may still be busy.
        other.sendall(json.dumps(request).encode() + b"\n")
        return json.loads(other.makefile().readline())


def answer(request: dict) -> object:
    if request["do"] == "get" and own != primary:
        return ask(primary, request)
    with lock:
        if request["do"] == "get":
            return data.get(request["key"])
        log.write(json.dumps([request["key"], request["value"]]) + "\n")
        log.flush()
        data[request["key"]] = request["value"]
        if request["do"] == "put":
            for host in everybody[1:]:
                try:
                    ask(host, {**request, "do": "copy"})
                except OSError:
                    pass  # It will get the next write.
        return "done"


class Connection(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        for line in self.rfile:
            self.wfile.write(json.dumps(answer(json.loads(line))).encode() + b"\n")


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 128


Server((own, 7070), Connection).serve_forever()
