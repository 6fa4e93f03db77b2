"""What `--parallel` refuses, and what it asks of a mock API server on loopback before it creates anything.

The environment variable ORDEAL is the path of the program. tests/k8s/scenarios_parallel.sh has real pods.
"""
import http.server
import json
import os
import pathlib
import subprocess
import tempfile
import threading
import unittest
from typing import Any

import test_main

ORDEAL = os.path.abspath(os.environ["ORDEAL"])
REFUSED = 254
PODS = ["--env", "k8s", "--parallel", "3", "--image", "ordeal:test"]
SEARCH = ["sim", "--seeds", "1..9"]


class Api(http.server.HTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.allows = True
        self.posted: list[tuple[str, Any]] = []


class Handler(http.server.BaseHTTPRequestHandler):
    server: Api

    def do_POST(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.posted.append((self.path, body))
        self.send_response(201)
        self.end_headers()
        self.wfile.write(json.dumps({"status": {"allowed": self.server.allows}}).encode())

    def log_message(self, format: str, *args: Any) -> None:
        pass


class Parallel(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.api = self.enterContext(Api())
        threading.Thread(target=self.api.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(self.api.shutdown)
        (self.folder / "config").write_text(json.dumps({
            "current-context": "work",
            "contexts": [{"name": "work", "context": {"cluster": "mock", "namespace": "test"}}],
            "clusters": [{"name": "mock",
                          "cluster": {"server": f"http://127.0.0.1:{self.api.server_port}"}}]}))

    def says(self, code: int, words: list[str], *texts: str) -> None:
        done = subprocess.run([ORDEAL, *words], cwd=self.folder, env={**os.environ, "KUBECONFIG": "config"},
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True)
        self.assertEqual(done.returncode, code, done.stdout)
        for text in texts:
            self.assertIn(text, done.stdout)

    def created(self) -> list[str]:
        return [path for path, _ in self.api.posted if "reviews" not in path and "dryRun" not in path]

    def test_flags_are_refused_before_the_cluster_is_asked(self) -> None:
        claim = ["claims", "run", "causes-need-tracking"]
        for words, text in [
            ([*SEARCH, "--parallel", "2"], "needs --env k8s"),
            ([*SEARCH, "--env", "k8s"], "requires --parallel"),
            ([*SEARCH, "--env", "k8s", "--parallel", "0"], "--parallel"),
            ([*SEARCH, "--env", "k8s", "--parallel", "2"], "--image is missing"),
            (["sim", *PODS], "Add --seeds"),
            ([*SEARCH, *PODS, "--shard", "1/2"], "--shard cannot be combined"),
            ([*SEARCH, *PODS, "--no-store"], "--no-store cannot be combined"),
            ([*SEARCH, *PODS, "--plant", "nothing"], "nothing"),
            (["run", "--parallel", "2"], "needs --env k8s"),
            (["run", "--attach", "statefulset/db", "--system", "etcd", "--parallel", "2"], "the same nodes"),
            (["run", *PODS, "--statefulset", "nodes"], "nodes of its own"),
            ([*claim, "--parallel", "2"], "Use --env sim"),
            ([*claim, *PODS, "--judge"], "--judge cannot be combined"),
            (["claims", "run", "green-while-users-suffer", "--env", "sim", *PODS[2:]],
             "cannot run with --env sim"),
        ]:
            with self.subTest(words):
                self.says(REFUSED, words, text)
                self.assertEqual(self.api.posted, [])

    def test_missing_permissions_are_named_before_anything_is_created(self) -> None:
        self.api.allows = False
        self.says(REFUSED, [*SEARCH, *PODS], "context: work", "cluster: mock", "namespace: test",
                  "create jobs", "kind: Role")
        self.assertEqual(self.created(), [])
        self.assertFalse((self.folder / "store").exists())

    def test_a_claim_is_simulated_if_that_is_asked_for_or_the_only_way(self) -> None:
        for claim, environment, simulated in [("causes-need-tracking", "sim", True),
                                              ("causes-need-tracking", "k8s", False),
                                              ("crash-tolerance-is-enough", "k8s", True)]:
            with self.subTest(claim=claim, environment=environment):
                words = ["claims", "run", claim, "--env", environment, *PODS[2:], "--jobs", "2"]
                self.says(0, [*words, "--dry-run"], "3 pods")
                pods = [body for path, body in self.api.posted if "/pods?" in path]
                container = pods[-1]["spec"]["containers"][0]
                self.assertEqual(container["securityContext"]["runAsNonRoot"], simulated)
                self.assertEqual(container["resources"]["requests"]["cpu"], "2" if simulated else "100m")
                self.assertEqual(self.created(), [])


if __name__ == "__main__":
    test_main.main()
