"""POST appends its path to a file, and GET returns the file. With `forgetful`, each start empties it."""
import http.server
import pathlib
import socketserver
import sys

HOST, FILE, MODE = sys.argv[1:]
sales = open(FILE, "a" if MODE == "plain" else "w")


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(pathlib.Path(FILE).read_bytes())

    def do_POST(self):
        print(self.path, file=sales, flush=True)
        self.send_response(204)
        self.end_headers()

    def log_message(self, *_):
        pass


socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer((HOST, 8080), Handler).serve_forever()
