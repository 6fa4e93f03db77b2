"""The included system `http`: its checker on written histories, its client on loopback, and whole runs.

The environment variable ORDEAL is the path of the program under test.
"""
import http.server
import json
import os
import pathlib
import shutil
import socketserver
import ssl
import subprocess
import tempfile
import threading
import unittest
from collections.abc import Callable
from typing import Any

import test_main
from folders_test import FolderTest

SYSTEM = pathlib.Path(__file__).resolve().parents[3] / "systems" / "http"
Json = dict[str, Any]
Fault = tuple[float, float, str, Json]


def program(role: str, options: tuple[str, ...], lines: list[Json], **variables: str) -> list[Json]:
    printed = subprocess.run([os.environ["ORDEAL"], "http-system", role, *options], check=True, text=True,
                             input="".join(json.dumps(line) + "\n" for line in lines), stdout=subprocess.PIPE,
                             env={**os.environ, **variables}, timeout=60).stdout
    return [json.loads(line) for line in printed.splitlines()]


def kill(start: float, end: float, *nodes: str) -> Fault:
    return start, end, "kill", {"nodes": nodes}


class Checker(unittest.TestCase):
    """Histories of 30 s, in which each of three nodes is asked ten times a second. Recovery may take 5 s."""

    def expect(self, verdict: str, phrase: str, faults: list[Fault], fails: Callable[[str, float], bool],
               *options: str, nodes: int = 3, error: str = "HTTP status 500", entries: str = "") -> None:
        events: list[tuple[float, Json]] = []
        for number, (start, end, kind, value) in enumerate(faults):
            for at, verb in (start, "start"), (end, "stop"):
                op = {"process": "nemesis", "f": f"{verb}-{kind}", "value": {"fault": number, **value}}
                events += [(at, {**op, "type": "invoke"}), (at, {**op, "type": "ok"})]
        targets = ["n1", "n2", "n3"] + ["url"] * any(option.startswith("url=") for option in options)
        for at in (tick / 10 + 0.01 for tick in range(300)):
            for process, target in enumerate(targets):
                f = "get-url" if target == "url" else "get"
                op = {"process": process, "f": f, "node": f"n{process % 3 + 1}"}
                outcome = {"type": "fail", "error": error} if fails(target, at) else {"type": "ok"}
                events += [(at, {**op, "type": "invoke"}), (at + 0.01, {**op, **outcome})]
        events.sort(key=lambda event: event[0])
        history = [{"index": i, "time": round(at * 1e9), **op} for i, (at, op) in enumerate(events)]
        answer = program("check", options, history, ORDEAL_NODES=str(nodes), ORDEAL_RECOVERY_MS="5000",
                         ORDEAL_ENTRY_NODES=entries)[0]
        self.assertEqual(answer["verdict"], verdict, answer)
        unchecked = "".join(f"\nnot checked: {text}" for text in answer.get("unchecked", []))
        self.assertIn(phrase, answer["reason"] + unchecked)
        for index in answer.get("operations", []):
            self.assertEqual(history[index]["type"], "invoke")

    def test_a_targeted_node_is_excused_until_the_limit_after_the_heal(self) -> None:
        fault = [kill(5, 10, "n2")]
        self.expect("valid", "the slowest took 4.5s (n2)", fault, lambda n, at: n == "n2" and 5 < at < 14.5)
        self.expect("invalid", "n2 did not recover", fault, lambda n, at: n == "n2" and 5 < at < 15.5)
        self.expect("invalid", "n2 did not recover", fault, lambda n, at: n == "n2" and 5 < at)

    def test_a_fault_behind_the_entries_excuses_them_until_they_must_have_recovered(self) -> None:
        for verdict, phrase, end, fault in (("valid", "", 12, "n4"),
                                            ("invalid", "n1 did not recover", 16, "n4"),
                                            ("invalid", "during the fault kill of n2", 12, "n2")):
            self.expect(verdict, phrase, [kill(5, 10, fault)], lambda n, at: n == "n1" and 5 < at < end,
                        "availability=if-replicated", nodes=4, entries="n1,n2,n3")

    def test_an_entry_may_notice_a_fault_behind_it_late(self) -> None:
        for verdict, begin in ("valid", 11), ("invalid", 21):
            self.expect(verdict, "", [kill(5, 10, "n4")], lambda n, at: n == "n1" and 0 < at - begin < 3.5,
                        "availability=if-replicated", nodes=4, entries="n1,n2,n3")

    def test_one_answer_ends_the_excuse(self) -> None:
        self.expect("invalid", "n2 gave no good answer", [kill(5, 10, "n2")],
                    lambda n, at: n == "n2" and 11 < at < 15)

    def test_an_untargeted_node_must_stay_available(self) -> None:
        fault = [kill(5, 10, "n2")]
        self.expect("invalid", "n1 gave no good answer for 4.1s from 5.9s on, during the fault kill of n2",
                    fault,
                    lambda n, at: n == "n1" and 6 < at < 10, "success=1%")
        for verdict, phrase, options in (("invalid", "n1 failed 10 of 50 requests during", ()),
                                         ("invalid", "At least 81% must", ("success=81",)),
                                         ("valid", "at least 80%", ("success=80%",)),
                                         ("valid", "not checked: availability", ("availability=no",))):
            self.expect(verdict, phrase, fault, lambda n, at: n == "n1" and 6 < at < 7, *options)

    def test_a_silence_is_weighed_by_time(self) -> None:
        """Of 10 s, the clients wait from 4 s to 6 s for the requests that were lost."""
        for lost, verdict in ((), "valid"), ((4, 4.01), "unknown"), ((4, 5.5), "invalid"):
            sent = [(tick / 50, 0.001, "ok") for tick in range(500) if not 200 <= tick < 300]
            sent += [(at, 2, "info") for at in lost]
            events = sorted((at + wait, number, kind) for number, (at, length, end) in enumerate(sent)
                            for wait, kind in ((0, "invoke"), (length, end)))
            history = [{"index": i, "time": round(at * 1e9), "process": number, "type": kind, "f": "get",
                        "node": "n1"} for i, (at, number, kind) in enumerate(events)]
            answer = program("check", (), history, ORDEAL_NODES="1", ORDEAL_RECOVERY_MS="5000")[0]
            self.assertEqual(answer["verdict"], verdict, answer)

    def test_the_url_must_stay_available_while_a_node_is_left(self) -> None:
        url = "url=http://web/"
        self.expect("invalid", "the URL failed", [kill(5, 10, "n1", "n2")],
                    lambda n, at: n != "n3" and 5 < at < 7, url)
        faults = [kill(5, 10, "n1", "n2", "n3"), kill(20, 25, "n1")]
        self.expect("valid", "during 1 of 2 faults", faults,
                    lambda n, at: 5 < at < (14 if n == "url" else 11), url)
        self.expect("invalid", "the URL did not recover", faults,
                    lambda n, at: 5 < at < (17 if n == "url" else 11), url)

    def test_a_partition_excuses_only_the_side_without_a_majority(self) -> None:
        links = [["n1", "n2"], ["n1", "n3"], ["n2", "n1"], ["n3", "n1"]]
        cut: list[Fault] = [(5, 10, "partition", {"cuts": links})]
        self.expect("valid", "(partition)", cut, lambda n, at: n == "n1" and 5 < at < 10)
        self.expect("invalid", "n3", cut, lambda n, at: n == "n3" and 5 < at < 10)

    def test_what_was_not_tested_is_not_valid(self) -> None:
        self.expect("unknown", "availability was not checked", [kill(5, 10, "n1", "n2", "n3")],
                    lambda n, at: False)
        self.expect("unknown", "n4 got no request", [kill(5, 10, "n1")], lambda n, at: False, nodes=4)
        self.expect("unknown", "recovery of n1", [kill(20, 28, "n1")], lambda n, at: n == "n1" and at > 20)
        self.expect("valid", "not checked: other paths", [], lambda n, at: False)

    def test_the_service_is_not_blamed_for_others(self) -> None:
        evicted = {"nodes": ["n1"], "measured": {"returned": [{"node": "n3", "planned": False}]}}
        self.expect("unknown", "replaced without a fault", [(5, 10, "kill", evicted)],
                    lambda n, at: n == "n3" and 1 < at < 9)
        self.expect("valid", "1 of 1 faults", [kill(5, 10, "n1")], lambda n, at: n == "n3" and 1 < at < 9,
                    error="the client program failed: it closed its standard output")


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        allowed = self.path != "/private" or self.headers["Authorization"] == "Bearer quince"
        self.send_response({"/moved": 302, "/broken": 500}.get(self.path, 200 if allowed else 401))
        self.send_header("Location", "/")
        self.end_headers()
        page = "Your trial is starting today" if self.path == "/trial" else f"hello {self.headers['Host']}"
        self.wfile.write(page.encode())

    def log_message(self, *_arguments: Any) -> None:
        pass


class Client(unittest.TestCase):
    def serve(self, context: ssl.SSLContext | None = None) -> None:
        server = self.enterContext(socketserver.TCPServer(("127.0.0.1", 0), Handler))
        if context:
            server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        self.addCleanup(server.shutdown)
        self.port = server.server_address[1]

    def error(self, *options: str, f: str = "get", header: str = "") -> str:
        request = {"id": 1, "f": f, "node": "n1", "nodes": {"n1": "127.0.0.1"}, "timeout_ms": 30000}
        answer = program("client", (f"port={self.port}", *options), [request], ORDEAL_HTTP_HEADER=header,
                         http_proxy=f"socks5://127.0.0.1:{self.port}", no_proxy="")[0]
        self.assertEqual(answer["type"] == "ok", "error" not in answer)
        return str(answer.get("error", ""))

    def test_status_text_and_header_decide(self) -> None:
        self.serve()
        self.assertEqual(self.error("text=hello web.example", "hostname=web.example"), "")
        self.assertEqual(self.error("text=goodbye"), "the response lacks the expected text")
        self.assertEqual(self.error("path=/moved"), "HTTP status 302")
        self.assertEqual(self.error("path=/moved", "status=200, 300-399"), "")
        self.assertEqual(self.error("path=/private"), "HTTP status 401")
        self.assertEqual(self.error("path=/private", header="Authorization: Bearer quince"), "")
        self.assertEqual(self.error(f"url=http://127.0.0.1:{self.port}/broken", f="get-url"),
                         "HTTP status 500")

    def test_error_pages_alone_start_no_run(self) -> None:
        self.serve()
        self.assertIn("HTTP status 401", self.error("path=/private", "status=200-499", f="setup"))
        self.assertEqual(self.error("path=/private", "status=200-499"), "")
        self.assertEqual(self.error("path=/moved", "status=200-499", f="setup"), "")
        for status in "401", "400-499", "200-299,401":
            self.assertEqual(self.error("path=/private", f"status={status}", f="setup"), "")

    def test_a_page_that_always_says_starting_starts_no_run(self) -> None:
        self.serve()
        self.assertEqual(self.error("path=/trial"), "the page says that it is starting")
        self.assertIn("says that it is starting", self.error("path=/trial", "wait=1m", f="setup"))
        self.assertIn("raise --set wait", self.error("path=/trial", "wait=1ns", f="setup"))
        self.assertEqual(self.error("path=/trial", "text=tarting", f="setup"), "")

    def test_certificates_are_verified(self) -> None:
        pem = self.enterContext(tempfile.TemporaryDirectory()) + "/web.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
                        "-nodes", "-subj", "/CN=web.example", "-keyout", pem, "-out", pem],
                       check=True, capture_output=True)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(pem)
        self.serve(context)
        self.assertEqual(self.error("https=yes", f"ca={pem}", "hostname=web.example"), "")
        self.assertIn("certificate", self.error("https=yes", f"ca={pem}"))
        self.assertIn("certificate", self.error("https=yes", "hostname=web.example"))
        self.assertEqual(self.error("https=yes", "verify=no"), "")

    def test_wrong_options_are_refused_by_name(self) -> None:
        self.serve()
        for option in ("path=health", "path=/a b", "port=0", "port=70000", "status=ok", "status=299-200",
                       "status=", "hostname=a/b", "url=ftp://127.0.0.1/", "url=http://me:quince@127.0.0.1/",
                       "success=101%", "success=0.99", "outage=0", "wait=soon"):
            error = self.error(option, f="setup")
            self.assertIn(f"the option '{option.split('=')[0]}'", error)
            self.assertNotIn("quince", error)
        for header in "quince", "A: quince\r\nB: 2":
            self.assertRegex(self.error(f="setup", header=header), "^the option 'header' is not usable")


class Runs(FolderTest):
    def setUp(self) -> None:
        super().setUp()
        shutil.copytree(SYSTEM, self.folder)
        self.plan("kill")

    def plan(self, fault: str) -> None:
        events = [{"at": "500ms", "for": "1s", "fault": fault, "target": "n1"}]
        (self.top / "plan.yaml").write_text(
            json.dumps({"version": 1, "nodes": 2, "time_limit": "2s", "faults": {"events": events}}))

    def answer_500_if(self, condition: str, at_start: str) -> None:
        server = (self.folder / "server.py").read_text()
        server = server.replace("import sys\n", f"import sys, os\n{at_start}\n")
        self.assertIn("send_response(200 ", server)
        self.write("server.py", server.replace("response(200 ", f"response(500 if {condition} else 200 "))

    def test_a_healthy_service_is_valid_and_its_header_stays_secret(self) -> None:
        self.environment["ORDEAL_HTTP_HEADER"] = "Authorization: Bearer quince-1234"
        self.finish(self.start("run", "--system", "http", "--plan", "plan.yaml", "--set", "timeout=20s",
                               "--set", "outage=20s"), 0, "during 1 of 1 faults (kill)",
                    "not checked: requests through", "gets HTTP status 200")
        for file in self.stored.resolve().rglob("*"):
            self.assertFalse(file.is_file() and b"quince-1234" in file.read_bytes(), file)
        self.finish(self.start("check", "store/latest", "--system", "http"), 0, "1 of 1 recoveries")

    def test_a_node_that_does_not_recover_is_invalid(self) -> None:
        self.answer_500_if("again", "again = os.path.exists('ran'); open('ran', 'w').close()")
        self.finish(self.start_run("--set", "recovery=3s"), 1, "n1 did not recover", "HTTP status 500")

    def test_errors_during_a_fault_elsewhere_are_invalid(self) -> None:
        # The kernel releases the lock of a node that is killed.
        self.answer_500_if("not first and first_is_down()", f"""import fcntl
first = "/n1/" in os.getcwd()
held = open({str(self.top / "lock")!r}, "a")
if first:
    fcntl.flock(held, fcntl.LOCK_EX)
def first_is_down():
    with open(held.name) as file:
        try:
            return fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB) is None
        except OSError:
            return False""")
        self.finish(self.start_run(), 1, "n2 failed", "during the fault kill of n1 (HTTP status 500)")

    def test_a_clean_stop_must_finish_accepted_requests(self) -> None:
        self.write("server.py", """import http.server, signal, sys, threading, time
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        time.sleep(0.4)
        self.wfile.write(b"HTTP/1.0 200 OK\\r\\nContent-Length: 0\\r\\n\\r\\n")
server = http.server.ThreadingHTTPServer((sys.argv[1], int(sys.argv[2])), Handler)
server.daemon_threads = False
def leave(*_):
    server.socket.close()
    sys.exit(0)
if "drains" in open(__file__ + ".mode").read():
    signal.signal(signal.SIGTERM, leave)
server.serve_forever(0.05)
""")
        (self.top / "plan.yaml").write_text(json.dumps({
            "version": 1, "nodes": 2, "time_limit": "4s", "load": {"concurrency": 18, "rate": 40},
            "expect": {"operations": 1, "drain": True},
            "faults": {"events": [{"at": "1500ms", "for": "200ms", "fault": "shutdown", "target": "all"}]}}))
        for mode, code, phrase in ("exits", 1, "cut off"), ("drains", 0, "the clean stops finished all"):
            self.write("server.py.mode", mode)
            self.finish(self.start_run("--set", "availability=no"), code, phrase)

    def test_a_wrong_path_or_port_is_an_error(self) -> None:
        self.finish(self.start_run("--set", "path=/helth", "--set", "wait=5s"), 254, "HTTP status 404",
                    "options path")
        self.write("system.yaml", (SYSTEM / "system.yaml").read_text().replace('"{{port}}"]', "8081]"))
        self.finish(self.start_run("--set", "wait=1ms"), 254, ":8080/", "Connection refused", "options port")

    def test_the_system_brings_its_plan(self) -> None:
        self.finish(self.start("run", "--system", "http", "--dry-run"), 0)
        self.finish(self.start("run", "--system", "http", "--dry-run", "--set", "timeout=1s, retry: true"),
                    254,
                    "client.operation_timeout")
        self.finish(self.start("run", "--system", "http", "--nemesis", "none", "--time-limit", "2",
                               "--nodes", "7", "--set", "recovery=42s", "--set", "timeout=20s",
                               "--set", "outage=20s"), 0, "7 nodes")
        self.assertIn("recovery: 42s, every_node: true", (self.stored / "plan.executed.yaml").read_text())
        self.write("system.yaml", (SYSTEM / "system.yaml").read_text().replace("{{timeout}}", "{{header}}"))
        self.finish(self.start_run("--dry-run"), 254,
                    "plan.client.operation_timeout has the unknown placeholder '{{header}}'")


if __name__ == "__main__":
    test_main.main()
