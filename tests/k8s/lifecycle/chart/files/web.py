"""A web service whose variables switch on the usual mistakes. ../values.yaml explains them."""

import contextlib
import os
import signal
import socket
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

env = os.environ.get
warm_at = time.monotonic() + float(env("WARM_UP", 0))
backend, known, kept = env("BACKEND"), [], []
migrated = threading.Event()


def backend_answers():
    if not backend:
        return True
    try:
        if not known or env("RESOLVE_ONCE") != "true":
            known[:] = [socket.gethostbyname(backend)]
        with socket.create_connection((known[0], 8080), 3) as peer:
            peer.sendall(b"GET /live HTTP/1.0\r\n\r\n")
            return b" 200 " in peer.recv(64)
    except OSError:
        kept.append(os.urandom(1024) * int(env("LEAK", 0)))
        return False


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        good = self.path == "/live" or (time.monotonic() > warm_at and backend_answers())
        if self.path == "/rename":
            migrated.set()
        if self.path == "/work":
            time.sleep(float(env("WORK", 0)))
            good = good and not migrated.is_set()
        with contextlib.suppress(OSError):
            self.send_response(200 if good else 503)
            self.send_header("Content-Length", "0")
            self.end_headers()

    def log_message(self, *_):
        pass


class Server(ThreadingHTTPServer):
    daemon_threads = False
    request_queue_size = 128


def stop(*_):
    if env("ON_TERM") != "drain":
        os._exit(0)
    threading.Thread(target=server.shutdown).start()


if env("CALLS"):
    with contextlib.suppress(OSError):
        socket.create_connection(tuple(env("CALLS").split()), 1).close()
with Server(("", 8080), Handler) as server:
    signal.signal(signal.SIGTERM, stop)
    server.serve_forever(0.02)
