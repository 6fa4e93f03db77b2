"""A small store that speaks JSON lines. Node n1 accepts the writes and copies them to the other nodes."""
import json
import os
import socket
import socketserver
import sys
import threading

own, path, everybody = sys.argv[1], sys.argv[2], sys.argv[3].split(",")
lock = threading.Lock()
data = {}
if os.path.exists(path):
    data.update(json.loads(line) for line in open(path))
log = open(path, "a")


def store(key, value):
    log.write(json.dumps([key, value]) + "\n")
    log.flush()
    data[key] = value


def copy_to(host, key, value):
    try:
        with socket.create_connection((host, 7070), 0.1) as other:
            other.sendall(json.dumps({"do": "copy", "key": key, "value": value}).encode() + b"\n")
            other.makefile().readline()
    except OSError:
        pass  # it will get the next one


class Connection(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            self.wfile.write(json.dumps(self.answer(json.loads(line))).encode() + b"\n")

    def answer(self, ask):
        with lock:
            if ask["do"] == "get":
                return data.get(ask["key"])
            store(ask["key"], ask["value"])
            if ask["do"] == "put":
                for host in everybody:
                    if host != own:
                        copy_to(host, ask["key"], ask["value"])
            return "done"


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True


Server((own, 7070), Connection).serve_forever()
