"""Stands in for your database. Each node stores its own keys. Requests and replies are lines of JSON."""
import json
import os
import socketserver
import sys
import threading
from typing import Any

ip, folder, durable = sys.argv[1:4]
lock = threading.Lock()
log = open(os.path.join(folder, "log"), "a+")
log.seek(0)
data = dict(map(json.loads, log))


def answer(do: str, key: str, value: Any) -> dict:
    read_only = os.path.exists(os.path.join(folder, "read-only"))
    if do == "mode":
        return {"value": "read-only" if read_only else "writable"}
    if do == "get":
        return {"value": data.get(key)}
    if read_only:
        return {"error": "read-only"}
    if do == "book":
        if len(data.get(key, [])) >= 10:
            return {"error": "sold out"}
        value = data.get(key, []) + [value]
    if durable == "yes":
        print(json.dumps([key, value]), file=log, flush=True)
    data[key] = value
    return {}


class Connection(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        for line in self.rfile:
            with lock:
                reply = answer(*json.loads(line))
            self.wfile.write(json.dumps(reply).encode() + b"\n")


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 128


Server((ip, 7070), Connection).serve_forever()
