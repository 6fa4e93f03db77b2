"""A server to try the system with: `server.py ADDRESS PORT` answers "ok" at /, and 404 elsewhere."""
import http.server
import socketserver
import sys


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200 if self.path == "/" else 404)
        self.send_header("Content-Length", "3")
        self.end_headers()
        self.wfile.write(b"ok\n")

    def log_request(self, code: object = "-", size: object = "-") -> None:
        """The history has every request."""


class Server(socketserver.ThreadingTCPServer):
    """Not HTTPServer, which first waits for the DNS name of its address."""
    allow_reuse_address = True
    request_queue_size = 128


Server((sys.argv[1], int(sys.argv[2])), Handler).serve_forever()
