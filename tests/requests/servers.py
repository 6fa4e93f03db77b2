"""An HTTP server at port 80, the same with TLS at 443, and a name server. Usage: servers.py ADDRESS FOLDER

It logs each request in FOLDER/requests before it answers. Every name has ADDRESS.
"""
import hashlib
import http.server
import socket
import socketserver
import ssl
import sys
import threading

address, folder = sys.argv[1:]


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def log_message(self, *arguments):
        pass

    def body(self):
        if "Content-Length" in self.headers or "Transfer-Encoding" not in self.headers:
            return self.rfile.read(int(self.headers.get("Content-Length", 0)))
        chunks = []
        while not chunks or chunks[-1]:
            chunks.append(self.rfile.read(int(self.rfile.readline(), 16) + 2)[:-2])
        return b"".join(chunks)

    def do_GET(self):
        body = self.body()
        with open(folder + "/requests", "a") as log:
            print(self.command, self.path, len(body), file=log)
        if self.headers.get("Upgrade") == "websocket":
            self.wfile.write(b"HTTP/1.1 101 Switching\r\nUpgrade: websocket\r\nConnection: upgrade\r\n\r\n")
            self.close_connection = True
            while frame := self.rfile.read1():
                self.wfile.write(frame)
            return
        reply = body if self.path == "/echo" else hashlib.sha256(body).hexdigest().encode()
        self.wfile.write(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n0\r\n\r\n"
                         % (len(reply), reply))

    do_POST = do_GET


class Server(socketserver.ThreadingTCPServer):
    address_family = socket.AF_INET6
    allow_reuse_address = daemon_threads = True

    def handle_error(self, *arguments):
        pass


plain, secure = Server(("::", 80), Handler), Server(("::", 443), Handler)
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain(folder + "/key.pem")
secure.socket = tls.wrap_socket(secure.socket, server_side=True, do_handshake_on_connect=False)
names = socket.socket(type=socket.SOCK_DGRAM)
names.bind((address, 53))
for server in plain, secure:
    threading.Thread(target=server.serve_forever, daemon=True).start()
print("it serves", flush=True)
while True:
    query, asker = names.recvfrom(512)
    question = query[12:query.index(0, 12) + 5]
    record = b"\xc0\x0c\0\1\0\1\0\0\0\0\0\4" + socket.inet_aton(address) if question[-3] == 1 else b""
    names.sendto(query[:2] + b"\x81\x80\0\1\0%c\0\0\0\0" % bool(record) + question + record, asker)
