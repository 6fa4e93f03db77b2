"""A server with one worker. It answers with its name and the path."""
import os
import socketserver
import sys
import threading
import time

NAME, ADDRESS, DATA = sys.argv[1:4]
WORK_SECONDS = float(sys.argv[4]) / 1000 * (float(sys.argv[5]) if NAME == "n2" else 1)
BROKEN_SECONDS = 1
worker = threading.Lock()
broken_until = 0.0


def status_of(path: str) -> int:
    global broken_until
    if path.startswith("/poison"):
        broken_until = time.monotonic() + BROKEN_SECONDS
    if time.monotonic() < broken_until:
        return 500
    if path == "/health" or path.startswith("/login"):
        return 200
    with worker:
        time.sleep(WORK_SECONDS)
    return 500 if os.path.exists(f"{DATA}/bad-release") else 200


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        path = self.rfile.readline().decode().split()[1]
        while self.rfile.readline().strip():
            pass
        body = f"{NAME} {path}"
        head = f"HTTP/1.0 {status_of(path)} -\r\nContent-Length: {len(body)}"
        self.wfile.write(f"{head}\r\n\r\n{body}".encode())


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    request_queue_size = 128


Server((ADDRESS, 8080), Handler).serve_forever()
