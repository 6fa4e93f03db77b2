"""Stands in for your database. Requests and replies are lines of JSON.

Each key has a primary, to which the other nodes forward its requests. The primary acknowledges a write once
the next node has a copy.
"""
import json
import os
import socket
import socketserver
import sys
import threading
import zlib
from typing import Any

ip, folder, durable, own_host = sys.argv[1:5]
members = sys.argv[5].split(",")
lock = threading.Lock()
log = open(os.path.join(folder, "log"), "a+")
log.seek(0)
data = dict(map(json.loads, log))
copies = open(os.path.join(folder, "copies"), "a")


def ask(host: str, *request: Any) -> dict:
    try:
        connection = socket.create_connection((host, 7070), 0.4)
    except OSError:
        return {"error": "unreachable"}
    try:
        with connection:
            connection.sendall(json.dumps(request).encode() + b"\n")
            return json.loads(connection.makefile().readline())
    except (OSError, ValueError):
        return {"error": "timeout"}


def answer(do: str, key: str, value: Any) -> dict:
    read_only = os.path.exists(os.path.join(folder, "read-only"))
    if do == "mode":
        return {"value": "read-only" if read_only else "writable"}
    if do == "copy":
        with lock:
            print(json.dumps([key, value]), file=copies, flush=True)
        return {}
    primary = zlib.crc32(str(key).encode()) % len(members)
    if members[primary] != own_host:
        return ask(members[primary], do, key, value)
    with lock:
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
    # The write has taken effect here, so without a copy its outcome is unknown.
    return {"error": "timeout"} if ask(members[(primary + 1) % len(members)], "copy", key, value) else {}


class Connection(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        for line in self.rfile:
            self.wfile.write(json.dumps(answer(*json.loads(line))).encode() + b"\n")


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 128


Server((ip, 7070), Connection).serve_forever()
