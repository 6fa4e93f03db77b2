"""How `ordeal` reaches a Kubernetes API server, against a mock server and mock proxies on loopback.

The environment variable ORDEAL is the path of the program. If KUBECTL is the path of kubectl, the class
AsKubectl runs that instead, which shows that the expectations are kubectl's behaviour.
"""
import base64
import http.server
import json
import os
import pathlib
import select
import shutil
import socket
import socketserver
import ssl
import subprocess
import tempfile
import threading
import unittest
from typing import Any

import test_main

ORDEAL = [os.path.abspath(os.environ["ORDEAL"]), "run", "--attach", "statefulset/db", "--system", "etcd",
          "--dry-run"]
KUBECTL = os.environ.get("KUBECTL")
REFUSED = 254
API_VERSION = "client.authentication.k8s.io/v1"
# A name that gets no exception from proxies, and that cannot lead off this machine.
NAME = "api.localhost"
PLUGIN = """\
printf '%s\\n' "$(printf %s "$KUBERNETES_EXEC_INFO")" >>"$HOME/calls"
printf 'Your code: ' >&2
read -r code || code=unattended
printf '{"apiVersion":"client.authentication.k8s.io/v1","kind":"ExecCredential",'
printf '"status":{"token":"%s-%s"}}' "$code" "$(wc -l <"$HOME/calls")"
"""


class Server(socketserver.ThreadingTCPServer):
    """Keeps one entry in `seen` for each request."""
    daemon_threads = True

    def __init__(self, handler: type[socketserver.BaseRequestHandler], tls: ssl.SSLContext | None) -> None:
        super().__init__(("127.0.0.1", 0), handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        self.port: int = self.socket.getsockname()[1]
        self.seen: list[str] = []
        self.statuses: list[int] = []  # of an API server's first answers
        self.upstream = 0  # the only port that a proxy connects to

    def handle_error(self, request: Any, client_address: Any) -> None:
        """A client may hang up at any time."""


class ApiHandler(http.server.BaseHTTPRequestHandler):
    server: Server

    def do_GET(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.seen.append(self.headers.get("Authorization", "anonymous"))
        status = self.server.statuses.pop(0) if self.server.statuses else 403
        body = json.dumps({"kind": "Status", "apiVersion": "v1", "status": "Failure", "code": status,
                           "message": f"the mock says {status}"}).encode()
        self.send_response(status)
        if status in (429, 503):
            self.send_header("Retry-After", "0")
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_GET

    def log_message(self, format: str, *args: Any) -> None:
        pass


class ProxyHandler(socketserver.StreamRequestHandler):
    """Speaks HTTP CONNECT or SOCKS 5, as the client's first byte says."""
    server: Server

    def handle(self) -> None:
        if self.rfile.read(1) == b"\5":
            self.rfile.read(self.rfile.read(1)[0])
            self.wfile.write(b"\5\0")
            size = {1: 4, 4: 16}.get(self.rfile.read(4)[3])
            host = self.rfile.read(size or self.rfile.read(1)[0])
            self.rfile.read(2)
            self.server.seen.append("socks " + ("address" if size else host.decode()))
            self.wfile.write(b"\5\0\0\1" + bytes(6))
        else:
            self.server.seen.append("connect " + self.rfile.readline().split()[1].decode().split(":")[0])
            while self.rfile.readline().strip():
                pass
            self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
        with socket.create_connection(("127.0.0.1", self.server.upstream)) as upstream:
            while True:
                source = select.select([self.request, upstream], [], [])[0][0]
                data = source.recv(65536)
                if not data:
                    return
                (self.request if source is upstream else upstream).sendall(data)


@unittest.skipUnless(shutil.which("openssl"), "openssl is missing: apt-get install openssl")
class Fixture(unittest.TestCase):
    command = ORDEAL

    def setUp(self) -> None:
        self.home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
                        "-nodes", "-keyout", "key", "-out", "certificate", "-subj", "/CN=mock",
                        "-addext", f"subjectAltName=DNS:{NAME},IP:127.0.0.1"],
                       cwd=self.home, check=True, capture_output=True)
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(self.home / "certificate", self.home / "key")
        self.authority = base64.b64encode((self.home / "certificate").read_bytes()).decode()
        self.api = self.serve(ApiHandler, self.tls)
        self.proxy = self.serve(ProxyHandler)
        self.proxy.upstream = self.api.port
        self.proxy_address = f"127.0.0.1:{self.proxy.port}"
        self.cluster: dict[str, Any] = {"server": f"https://127.0.0.1:{self.api.port}",
                                        "certificate-authority-data": self.authority}
        self.user: dict[str, Any] = {"token": "word"}
        self.context = {"cluster": "c", "user": "u"}

    def serve(self, handler: type[socketserver.BaseRequestHandler],
              tls: ssl.SSLContext | None = None) -> Server:
        server = self.enterContext(Server(handler, tls))
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        self.addCleanup(server.shutdown)
        return server

    def name_server(self) -> None:
        self.cluster["server"] = f"https://{NAME}:{self.api.port}"

    def use_plugin(self, mode: str, script: str = PLUGIN, **more: Any) -> None:
        self.user = {"exec": {"apiVersion": API_VERSION, "command": "sh", "args": ["-c", script],
                              "interactiveMode": mode, **more}}

    def plugin_calls(self) -> list[Any]:
        calls = self.home / "calls"
        return [json.loads(line)["spec"] for line in calls.read_text().splitlines()] if calls.exists() else []

    def start(self, variables: dict[str, str], stdin: int, *prefix: str) -> subprocess.Popen[str]:
        (self.home / "config").write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "x",
            "contexts": [{"name": "x", "context": self.context}],
            "clusters": [{"name": "c", "cluster": self.cluster}],
            "users": [{"name": "u", "user": self.user}]}))
        environment = {"PATH": os.environ["PATH"], "HOME": str(self.home),
                       "KUBECONFIG": str(self.home / "config"),
                       "DOCKER_HOST": f"unix://{self.home}/absent", **variables}
        process = self.enterContext(subprocess.Popen(
            [*prefix, *self.command], cwd=self.home, env=environment, stdin=stdin, stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE, text=True))
        self.addCleanup(process.kill)
        return process

    def ask(self, **variables: str) -> str:
        """Runs the command without a terminal, and returns its standard error."""
        process = self.start(variables, subprocess.DEVNULL)
        errors = process.communicate(timeout=60)[1]
        self.code = process.returncode
        return errors

    def ask_at_terminal(self, typed: bytes) -> str:
        keyboard, terminal = os.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        os.write(keyboard, typed)
        return self.start({}, terminal, "setsid", "--ctty").communicate(timeout=60)[1]

    def assert_reached(self, errors: str, login: str = "Bearer word", through: str | None = None) -> None:
        self.assertIn("the mock says 403", errors)
        self.assertEqual(set(self.api.seen), {login})
        self.assertEqual(set(self.proxy.seen), {through} if through else set())


class AsKubectl(Fixture):
    command = [KUBECTL, "get", "--raw", "/api"] if KUBECTL else ORDEAL

    def test_loopback_bypasses_the_proxy_of_the_environment(self) -> None:
        self.assert_reached(self.ask(HTTPS_PROXY=self.proxy_address, https_proxy=self.proxy_address,
                                     ALL_PROXY=self.proxy_address))

    def test_other_servers_use_the_upper_case_variable(self) -> None:
        self.name_server()
        unused = self.serve(ProxyHandler)
        unused.upstream = self.api.port
        errors = self.ask(HTTPS_PROXY=self.proxy_address, https_proxy=f"127.0.0.1:{unused.port}",
                          NO_PROXY=f"{NAME}:1", no_proxy="*")
        self.assert_reached(errors, through=f"connect {NAME}")

    def test_proxy_url_applies_to_loopback_and_ignores_no_proxy(self) -> None:
        self.cluster["proxy-url"] = f"http://{self.proxy_address}"
        self.assert_reached(self.ask(NO_PROXY="*"), through="connect 127.0.0.1")

    def test_a_proxy_connects_to_the_server_and_not_to_the_name_in_its_certificate(self) -> None:
        self.cluster.update({"proxy-url": f"http://{self.proxy_address}", "tls-server-name": NAME})
        self.assert_reached(self.ask(), through="connect 127.0.0.1")

    def test_an_https_proxy_may_have_a_certificate_of_the_clusters_authority(self) -> None:
        self.proxy = self.serve(ProxyHandler, self.tls)
        self.proxy.upstream = self.api.port
        self.cluster["proxy-url"] = f"https://127.0.0.1:{self.proxy.port}"
        self.assert_reached(self.ask(), through="connect 127.0.0.1")

    def test_a_socks_proxy_resolves_the_name(self) -> None:
        self.name_server()
        self.assert_reached(self.ask(HTTPS_PROXY=f"socks5://{self.proxy_address}"), through=f"socks {NAME}")
        self.proxy.seen.clear()
        self.cluster["proxy-url"] = f"socks5://{self.proxy_address}"
        self.assert_reached(self.ask(), through=f"socks {NAME}")

    def test_retry_after(self) -> None:
        self.api.statuses = [503, 429] * 5
        self.assert_reached(self.ask())

    def test_base64_with_line_breaks(self) -> None:
        wrapped = base64.encodebytes((self.home / "certificate").read_bytes()).decode()
        for text in (wrapped, wrapped.replace("\n", "\r\n")):
            self.cluster["certificate-authority-data"] = text
            self.assert_reached(self.ask())

    def test_a_context_without_a_user(self) -> None:
        self.api = self.serve(ApiHandler)
        self.cluster = {"server": f"http://127.0.0.1:{self.api.port}"}
        del self.context["user"]
        self.assert_reached(self.ask(), "anonymous")

    def test_a_server_without_a_scheme_is_plain_http_which_gets_no_token(self) -> None:
        self.api = self.serve(ApiHandler)
        self.cluster["server"] = f"127.0.0.1:{self.api.port}"
        self.assert_reached(self.ask(), "anonymous")

    def test_a_server_with_the_scheme_http_gets_no_token(self) -> None:
        self.api = self.serve(ApiHandler)
        self.cluster["server"] = f"http://127.0.0.1:{self.api.port}"
        self.assert_reached(self.ask(), "anonymous")
        self.use_plugin("Never")
        self.assert_reached(self.ask(), "anonymous")
        self.assertEqual(self.plugin_calls(), [])

    def test_a_plugin_prompts_once_at_a_terminal(self) -> None:
        self.use_plugin("Always")
        errors = self.ask_at_terminal(b"typed\n")
        self.assertIn("Your code: ", errors)
        self.assert_reached(errors, "Bearer typed-1")
        self.assertEqual(self.plugin_calls(), [{"interactive": True}])

    def test_a_plugin_that_is_never_interactive_gets_no_input(self) -> None:
        self.use_plugin("Never")
        self.assert_reached(self.ask_at_terminal(b"typed\n"), "Bearer unattended-1")
        self.assertEqual(self.plugin_calls(), [{"interactive": False}])

    def test_a_plugin_may_open_the_terminal_itself(self) -> None:
        self.use_plugin("Never", "exec </dev/tty\n" + PLUGIN)
        self.assert_reached(self.ask_at_terminal(b"typed\n"), "Bearer typed-1")

    def test_a_prompt_is_shown_without_a_terminal_too(self) -> None:
        self.use_plugin("IfAvailable")
        errors = self.ask()
        self.assertIn("Your code: ", errors)
        self.assert_reached(errors, "Bearer unattended-1")

    def test_a_plugin_that_needs_a_terminal_does_not_run_without_one(self) -> None:
        self.use_plugin("Always")
        self.assertRegex(self.ask(), "needs a terminal|standard input is not a terminal")
        self.assertEqual((self.plugin_calls(), self.api.seen), ([], []))

    def test_a_plugin_that_fails_gives_no_credentials(self) -> None:
        self.use_plugin("Never", PLUGIN + "exit 3")
        self.assertIn("failed with exit code 3", self.ask())
        self.assertEqual(self.api.seen, [])

    def test_a_missing_plugin_shows_its_hint(self) -> None:
        self.use_plugin("Never", command="absent-plugin", installHint="Get it from the wiki.")
        self.assertIn("Get it from the wiki.", self.ask())

    def test_a_token_wins_over_a_plugin(self) -> None:
        self.use_plugin("Never")
        self.user["token"] = "word"
        self.assert_reached(self.ask())
        self.assertEqual(self.plugin_calls(), [])

    def test_provide_cluster_info(self) -> None:
        self.use_plugin("Never", provideClusterInfo=True)
        config = {"audience": "123", "port": 123, "on": True, "list": ["true", None, 1.5]}
        self.cluster.update({"tls-server-name": NAME, "proxy-url": f"http://{self.proxy_address}"})
        expected = {**self.cluster, "config": config}
        self.cluster["extensions"] = [{"name": "other", "extension": {"a": 1}},
                                      {"name": "client.authentication.k8s.io/exec", "extension": config}]
        self.ask()
        self.assertEqual(self.plugin_calls(), [{"interactive": False, "cluster": expected}])


class Own(Fixture):
    def test_no_proxy_exempts_a_server(self) -> None:
        self.name_server()
        self.assert_reached(self.ask(HTTPS_PROXY=self.proxy_address, NO_PROXY="other, *.localhost"))

    def test_rejected_credentials_are_renewed(self) -> None:
        self.use_plugin("Never")
        self.api.statuses = [401]
        self.ask()
        self.assertEqual(self.api.seen[0], "Bearer unattended-1")
        self.assertEqual(set(self.api.seen[1:]), {"Bearer unattended-2"})

    def test_a_context_without_a_user_is_anonymous_over_tls(self) -> None:
        del self.context["user"]
        self.assert_reached(self.ask(), "anonymous")

    def test_a_message_names_the_proxy_without_its_password(self) -> None:
        closed = self.enterContext(socket.socket())
        closed.bind(("127.0.0.1", 0))
        address = f"127.0.0.1:{closed.getsockname()[1]}"
        self.cluster["proxy-url"] = f"http://me:secret@{address}"
        self.assertIn(f"through the proxy http://{address}:", self.ask())
        self.cluster["proxy-url"] = f"ftp://me:secret@{address}"
        self.assertIn(f"invalid proxy 'ftp://{address}'", self.ask())
        self.assertEqual((self.code, self.api.seen), (REFUSED, []))


if __name__ == "__main__":
    test_main.main()
