"""Registers, locks and logs. With a third argument, it forwards each request to that address."""
import contextlib
import json
import os
import socket
import socketserver
import sys
import threading

HOST, LOG, *BACK = sys.argv[1:]
MISMATCH = {"type": "fail", "error": "mismatch"}
mutex = threading.Lock()
data = dict(map(json.loads, open(LOG))) if os.path.exists(LOG) else {}


def keep(key, value):
    with open(LOG, "a") as log:
        print(json.dumps([key, value]), file=log, flush=True)
        os.fsync(log.fileno())
    data[key] = value


def take(before, starts, f, key=None, value=None):
    if f == "send":
        keep(key, data.get(key, []) + [value])
        return [f, key, [len(data[key]) - 1, value]]
    polled = {key: list(enumerate(before.get(key, [])))[start:] for key, start in starts.items()}
    starts.update({key: len(before.get(key, [])) for key in starts})
    return [f, polled]


def apply(op):
    f, key, value = op["f"], op.get("key"), op.get("value")
    if f in ("send", "poll", "txn"):
        before = dict(data)  # A poll must not see the sends of its own transaction.
        return {"type": "ok", "value": [take(before, op["starts"], *step) for step in value]}
    if f in ("acquire", "release"):
        if data.get(key) != (None if f == "acquire" else value):
            return MISMATCH
        keep(key, value if f == "acquire" else None)
        return {"type": "ok", "value": {"validity": 3600 * 10**9} if f == "acquire" else value}
    if f == "write":
        keep(key, value)
    return {"type": "ok", "value": data.get(key)}


def answer(line):
    if BACK:
        with socket.create_connection((BACK[0], 7070), 5) as back:
            back.sendall(line)
            return back.makefile("rb").readline()
    with mutex:
        return json.dumps(apply(json.loads(line))).encode() + b"\n"


class Connection(socketserver.StreamRequestHandler):
    def handle(self):
        with contextlib.suppress(OSError):
            for line in self.rfile:
                self.wfile.write(answer(line))
                return


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 128


Server((HOST, 7070), Connection).serve_forever()
