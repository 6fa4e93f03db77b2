"""A small store that speaks HTTP. Each key belongs to one node, and any node accepts requests for it."""
import http.client
import http.server
import socketserver
import sys
import threading
import zlib

own, path, everybody, flush = sys.argv[1], sys.argv[2], sys.argv[3].split(","), sys.argv[4]
lock = threading.Lock()
log = open(path, "a")
data = dict(line.split() for line in open(path))


def answer(method: str, key: str, value: str) -> bytes:
    owner = everybody[zlib.crc32(key.encode()) % len(everybody)]
    if owner != own:
        connection = http.client.HTTPConnection(owner, 7070, timeout=0.5)
        connection.request(method, key, value)
        return connection.getresponse().read()
    with lock:
        if method == "PUT":
            print(f"{key} {value}\n", end="", file=log, flush=flush == "always")
            data[key] = value
        return data.get(key, "null").encode()


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        size = int(self.headers["Content-Length"] or 0)
        value = self.rfile.read(size).decode()
        if len(value) == size and (value or self.command == "GET"):  # Otherwise the sender died halfway.
            body = answer(self.command, self.path, value)
            self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))

    do_PUT = do_GET


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 128


Server((own, 7070), Handler).serve_forever()
