"""A store on one node. A line of JSON in, a line of JSON out."""
import json
import os
import socketserver
import sys
import threading

own, path, disk = sys.argv[1:]
lock = threading.Lock()
data: dict[str, int] = {}
if os.path.exists(path) and disk == "keeps":
    data.update(json.loads(line) for line in open(path))
log = open(path, "a")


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
            self.wfile.write(json.dumps(answer(json.loads(line))).encode() + b"\n")


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 128


Server((own, 7070), Connection).serve_forever()
