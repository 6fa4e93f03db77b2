"""A sidecar proxy as in a service mesh. Like one that demands mutual TLS, it refuses the agents' ports."""
import selectors
import socket
import socketserver
import struct
import threading

SO_ORIGINAL_DST = 80
INBOUND, OUTBOUND, SERVED = 15006, 15001, 8080


class Handler(socketserver.BaseRequestHandler):
    def handle(self):
        port, host = struct.unpack("!2xH4s8x", self.request.getsockopt(socket.SOL_IP, SO_ORIGINAL_DST, 16))
        if self.server.server_address[1] == INBOUND and port != SERVED:
            return
        try:
            with socket.create_connection((socket.inet_ntoa(host), port), timeout=1) as upstream:
                self.relay(upstream)
        except OSError:
            self.request.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            self.request.close()

    def relay(self, upstream):
        with selectors.DefaultSelector() as ready:
            ready.register(self.request, selectors.EVENT_READ, upstream)
            ready.register(upstream, selectors.EVENT_READ, self.request)
            while True:
                for key, _ in ready.select():
                    if not (data := key.fileobj.recv(1 << 16)):
                        return
                    key.data.sendall(data)


socketserver.ThreadingTCPServer.request_queue_size = 128
for own_port in (INBOUND, OUTBOUND):
    server = socketserver.ThreadingTCPServer(("0.0.0.0", own_port), Handler)
    threading.Thread(target=server.serve_forever).start()
