"""A web server that syncs a line to a file for each request."""
import http.server
import os
import socketserver

NOTES = os.open("/tmp/notes", os.O_WRONLY | os.O_CREAT | os.O_APPEND)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        os.write(NOTES, b"visited\n")
        os.fsync(NOTES)
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_request(self, code="-", size="-"):
        """The history has every request."""


socketserver.ThreadingTCPServer.request_queue_size = 128
socketserver.ThreadingTCPServer(("0.0.0.0", 8080), Handler).serve_forever()
