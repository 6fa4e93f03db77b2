"""The clients that ask a Service during a planned change, against servers on loopback that close connections.

The environment variable ORDEAL is the path of the program under test.
"""
import contextlib
import json
import os
import select
import socketserver
import subprocess
import threading
import unittest

import test_main

ANSWER = b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"


class Server(socketserver.ThreadingTCPServer):
    daemon_threads = True
    request_queue_size = 64


class ServiceLoad(unittest.TestCase):
    def requests(self, second_request, *options):
        """Each connection gets one answer. `second_request` is called when another request waits on it."""
        class Handler(socketserver.BaseRequestHandler):
            def handle(self):
                with contextlib.suppress(OSError):
                    self.request.recv(4096)
                    self.request.sendall(ANSWER)
                    select.select([self.request], [], [])
                    second_request(self.request)
                self.request.close()

        with Server(("127.0.0.1", 0), Handler) as server:
            threading.Thread(target=server.serve_forever, daemon=True).start()
            self.addCleanup(server.shutdown)
            words = [f"to=127.0.0.1:{server.server_address[1]}", "timeout_ms=60000", *options]
            with subprocess.Popen([os.environ["ORDEAL"], "http-system", "load", *words], text=True, bufsize=1,
                                  stdin=subprocess.PIPE, stdout=subprocess.PIPE) as load:
                ended = []
                while len(ended) < 60:
                    load.stdin.write("go\n")
                    ended += json.loads(load.stdout.readline())["requests"]
                load.stdin.close()
            self.assertEqual(load.returncode, 0)
        return ended

    @staticmethod
    def hold(connection):
        """Long enough for the kernel to acknowledge the request."""
        select.select([], [], [connection], 0.06)

    def test_a_request_that_the_server_has_not_read_is_sent_again(self):
        ended = self.requests(self.hold, "path=/")
        self.assertEqual({(each["kept"], each["error"]) for each in ended}, {(False, ""), (True, "")})

    def test_a_request_that_the_server_has_read_and_dropped_is_lost(self):
        ended = self.requests(lambda connection: connection.recv(4096) and self.hold(connection), "path=/")
        self.assertEqual({(each["kept"], each["cut"]) for each in ended if each["error"]}, {(True, True)})

    def test_without_a_path_the_clients_only_connect(self):
        ended = self.requests(self.hold)
        self.assertEqual({(each["kept"], each["error"]) for each in ended}, {(False, "")})


if __name__ == "__main__":
    test_main.main()
