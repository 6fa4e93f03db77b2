"""`service.py ADDRESS DATABASE` counts its requests and errors.

Only /cart needs the database, which is this program too.
"""
import socket
import socketserver
import sys
import threading

ADDRESS, DATABASE = sys.argv[1:]
DATABASE_TIMEOUT_SECONDS = 5
counters = {"requests_total": 0, "errors_total": 0}
lock = threading.Lock()


def has_database() -> bool:
    try:
        with socket.create_connection((DATABASE, 8080), DATABASE_TIMEOUT_SECONDS) as connection:
            connection.sendall(b"GET /row HTTP/1.0\r\n\r\n")
            return bool(connection.recv(1000))
    except OSError:
        return False


def serve(path: bytes) -> tuple[int, str]:
    if path == b"/metrics":
        with lock:
            return 200, "".join(f"{name} {count}\n" for name, count in counters.items())
    has_failed = path == b"/cart" and not has_database()
    with lock:
        counters["requests_total"] += 1
        counters["errors_total"] += has_failed
    return 500 if has_failed else 200, ""


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        request = self.rfile.readline().split()
        while self.rfile.readline().strip():
            pass
        if request:
            status, body = serve(request[1])
            head = f"HTTP/1.0 {status} -\r\nContent-Type: text/plain; version=0.0.4"
            self.wfile.write(f"{head}\r\n\r\n{body}".encode())


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    request_queue_size = 128


Server((ADDRESS, 8080), Handler).serve_forever()
