"""Answers with the version of a page. A POST first adds 1 to it."""
import collections
import socketserver
import sys
import threading

versions: collections.Counter[bytes] = collections.Counter()
lock = threading.Lock()


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        method, path, _ = self.rfile.readline().split()
        while self.rfile.readline().strip():
            pass
        with lock:
            versions[path] += method == b"POST"
            body = str(versions[path])
        self.wfile.write(f"HTTP/1.0 200 OK\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    request_queue_size = 128


Server((sys.argv[1], 8080), Handler).serve_forever()
