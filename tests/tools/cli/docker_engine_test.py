"""Which Docker engine `ordeal` uses and which containers it takes as nodes, against a mock engine.

The environment variable ORDEAL is the path of the program.
"""
import hashlib
import http.server
import json
import os
import pathlib
import socketserver
import subprocess
import tempfile
import threading
import unittest
from typing import Any

import test_main

ORDEAL = os.path.abspath(os.environ["ORDEAL"])
REFUSED = 254
MACHINE_LACKS = 255
ATTACH = ("run", "--attach", "compose:shop", "--system", "etcd", "--nemesis", "kill", "--dry-run")
START = ("run", "--env", "docker", "--dry-run")


class MockEngine(socketserver.UnixStreamServer):
    """Has the project `shop`, and pretends to run the container that reports the agent's capabilities."""

    def __init__(self, path: pathlib.Path) -> None:
        super().__init__(str(path), EngineHandler)
        self.host = f"unix://{path}"
        self.seen: list[str] = []
        self.version: dict[str, Any] = {"Components": [{"Name": "Engine"}]}
        self.info: dict[str, Any] | None = {"KernelVersion": os.uname().release}  # None: forbidden
        self.containers: dict[str, Any] = {}

    def add(self, service: str, number: int = 1, code: int | None = None, restart: str = "no") -> None:
        """`code`: the container has exited with it."""
        name = f"shop-{service}-{number}"
        labels = {"com.docker.compose.project": "shop", "com.docker.compose.service": service,
                  "com.docker.compose.container-number": str(number)}
        self.containers[name] = {
            "Id": name, "Name": f"/{name}", "Config": {"Labels": labels},
            "State": {"Status": "running" if code is None else "exited", "Running": code is None,
                      "ExitCode": code or 0},
            "HostConfig": {"NetworkMode": "shop_default", "RestartPolicy": {"Name": restart}},
            "NetworkSettings": {"Networks": {"shop_default": {"IPAddress": "127.0.0.1"}}}}

    def answer(self, path: str) -> Any:
        if path.startswith("/containers/json") and "compose.project" in path:
            return [{"Id": name, "Names": [one["Name"]], "State": one["State"]["Status"],
                     "Labels": one["Config"]["Labels"]} for name, one in self.containers.items()]
        if path.startswith("/containers/shop-"):
            return self.containers[path.split("/")[2]]
        if path.startswith("/containers/create"):
            return {"Id": "agent"}
        if path.startswith("/containers/agent/logs"):
            return {"capabilities": {}}
        return {"/version": self.version, "/info": self.info}.get(path, [])


class EngineHandler(http.server.BaseHTTPRequestHandler):
    server: MockEngine

    def do_GET(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.seen.append(f"{self.command} {self.path}")
        answer = self.server.answer(self.path)
        self.send_response(403 if answer is None else 200)
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())

    do_POST = do_GET

    def log_message(self, format: str, *args: Any) -> None:
        pass


class Fixture(unittest.TestCase):
    def setUp(self) -> None:
        self.home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.engine = self.serve("engine")
        self.variables = {"PATH": os.environ["PATH"], "HOME": str(self.home), "DOCKER_HOST": self.engine.host,
                          "DOCKER_CONFIG": str(self.home / "settings"),
                          "KUBECONFIG": str(self.home / "absent")}

    def serve(self, name: str) -> MockEngine:
        engine = self.enterContext(MockEngine(self.home / name))
        threading.Thread(target=engine.serve_forever, args=(0.01,)).start()
        self.addCleanup(engine.shutdown)
        return engine

    def ordeal(self, *words: str, code: int | None = 0, prefix: tuple[str, ...] = ()) -> str:
        done = subprocess.run([*prefix, ORDEAL, *words], cwd=self.home, env=self.variables, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              timeout=120)
        if code is not None:
            self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout


class Contexts(Fixture):
    def add_context(self, folder: str, name: str, host: str) -> None:
        """Makes it the current one, as `docker context create` and `docker context use` do."""
        meta = self.home / folder / "contexts/meta" / hashlib.sha256(name.encode()).hexdigest()
        meta.mkdir(parents=True)
        (meta / "meta.json").write_text(json.dumps({"Name": name, "Endpoints": {"docker": {"Host": host}}}))
        (self.home / folder / "config.json").write_text(json.dumps({"currentContext": name}))

    def assert_selected(self, text: str) -> None:
        """The doctor connects to nothing. Asking it first keeps a broken build off the machine's engine."""
        self.assertIn(text, self.ordeal("doctor", code=None))

    def test_each_setting_overrides_the_one_before(self) -> None:
        engines = {name: self.serve(name) for name in ("first", "second", "third")}
        engines["engine"] = self.engine
        self.add_context(".docker", "first", engines["first"].host)
        self.add_context("settings", "third", engines["third"].host)
        self.add_context("settings", "second", engines["second"].host)
        self.variables.update(DOCKER_HOST="", DOCKER_CONFIG="")
        for name, setting in (("first", {}), ("second", {"DOCKER_CONFIG": str(self.home / "settings")}),
                              ("third", {"DOCKER_CONTEXT": "third"}),
                              ("engine", {"DOCKER_HOST": self.engine.host})):
            self.variables.update(setting)
            self.assert_selected(f"socket {self.home / name} ")
            self.assertIn("no Compose project", self.ordeal(*ATTACH, code=REFUSED))
            self.assertEqual([other for other, engine in engines.items() if engine.seen], [name])
            engines[name].seen.clear()

    def test_a_context_that_cannot_be_used_is_named(self) -> None:
        self.add_context("settings", "far", "tcp://127.0.0.1:1")
        self.add_context("settings", "stopped", f"unix://{self.home}/absent")
        for name, code, text in (("typo", REFUSED, "context 'typo' does not exist"),
                                 ("far", MACHINE_LACKS, "context 'far' points to tcp://127.0.0.1:1"),
                                 ("stopped", MACHINE_LACKS, "absent (Docker context 'stopped')")):
            self.variables.update(DOCKER_HOST="", DOCKER_CONTEXT=name)
            self.assert_selected(text)
            self.assertIn(text, self.ordeal(*ATTACH, code=code))
            self.assertIn(text, self.ordeal("doctor", "--clean"))


class Kinds(Fixture):
    def assert_refused(self, text: str, prefix: tuple[str, ...] = ()) -> None:
        self.engine.add("db")
        for command in (ATTACH, START):
            self.assertIn(text, self.ordeal(*command, code=MACHINE_LACKS, prefix=prefix))
        self.assertEqual(set(self.engine.seen), {"GET /version", "GET /info"})

    def test_podman(self) -> None:
        self.engine.version = {"Components": [{"Name": "Podman Engine"}, {"Name": "Conmon"}]}
        self.assert_refused("is Podman")

    def test_desktop(self) -> None:
        self.engine.info = {"OperatingSystem": "Docker Desktop", "KernelVersion": os.uname().release}
        self.assert_refused("is Docker Desktop")

    def test_a_socket_that_leads_to_another_machine(self) -> None:
        self.engine.info = {"KernelVersion": "1.2.3-virt"}
        self.assert_refused("runs under the kernel 1.2.3-virt")

    def test_a_rootless_engine_is_accepted_only_from_inside_its_namespaces(self) -> None:
        outside = ("unshare", "--map-root-user", "--net")
        if subprocess.run([*outside, "true"], capture_output=True).returncode != 0:
            self.skipTest("this machine allows no user namespaces")
        self.engine.info = {"SecurityOptions": ["name=seccomp,profile=builtin", "name=rootless"]}
        self.assert_refused("Run Ordeal there: `nsenter ", outside)
        self.assertIn("shop-db-1", self.ordeal(*ATTACH))

    def test_an_engine_may_forbid_the_question(self) -> None:
        self.engine.info = None
        self.engine.add("db")
        self.assertIn("shop-db-1", self.ordeal(*ATTACH))


class Projects(Fixture):
    def assert_nodes(self, *names: str) -> str:
        output = self.ordeal(*ATTACH)
        for number, name in enumerate(names, 1):
            self.assertIn(f"n{number} is shop-{name} ", output)
        self.assertNotIn(f"n{len(names) + 1} is ", output)
        return output

    def test_nodes_are_in_natural_order(self) -> None:
        for service, number in (("standby-a", 1), ("r10", 1), ("r2", 10), ("r2", 9), ("r1b", 1), ("r1", 1),
                                ("primary", 1)):
            self.engine.add(service, number)
        self.assert_nodes("primary-1", "r1-1", "r1b-1", "r2-9", "r2-10", "r10-1", "standby-a-1")

    def test_a_finished_service_is_not_a_node(self) -> None:
        self.engine.add("migrate", code=0)
        self.assertIn("have exited", self.ordeal(*ATTACH, code=REFUSED))
        self.engine.add("seed", code=0, restart="on-failure")
        self.engine.add("store")
        self.assert_nodes("store-1")
        self.assertIn("shop-migrate-1 is not running", self.ordeal(
            "run", "--attach", "compose:shop:store,migrate", *ATTACH[3:], code=REFUSED))

    def test_a_node_that_is_down_is_never_left_out(self) -> None:
        for service, code, restart in (("other", 1, "no"), ("other", 0, "always"),
                                       ("other", 0, "unless-stopped"), ("db", 0, "no")):
            self.engine.containers.clear()
            self.engine.add("db")
            self.engine.add(service, 2, code, restart)
            self.assertIn(f"docker start shop-{service}-2", self.ordeal(*ATTACH, code=REFUSED))


if __name__ == "__main__":
    test_main.main()
