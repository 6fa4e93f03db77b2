"""Real programs on both sides of an agent's faults on messages. Usage: wires_test.py AGENT [CLASS[.TEST]...]

It runs in namespaces of its own. FAR is the address of this process, and NODE that of the agent's network.
"""

import glob
import http.client
import json
import os
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile
import unittest

import test_main

HERE = pathlib.Path(__file__).resolve().parent
if os.getpid() != 1:
    unshare = ["unshare", *(["-Ur"] if os.geteuid() else []), "-nmpf", "--mount-proc", "--kill-child"]
    if subprocess.run([*unshare, "true"]).returncode != 0:
        print("skipped: no namespaces")
        sys.exit(77)
    os.execvp("setpriv", ["setpriv", "--pdeathsig=KILL", *unshare, sys.executable, "-B", *sys.argv])
AGENT = os.path.abspath(sys.argv.pop(1))
FAR, NODE = "10.9.0.1", "10.9.0.2"
CURL = ["curl", "-sSk", "--noproxy", "*", "--max-time", "120"]
RESET, TIMED_OUT = 56, 28


def run(*command, **options):
    return subprocess.run(command, capture_output=True, text=True, **options)


class Wires(unittest.TestCase):
    def start(self, *command, ready):
        process = self.enterContext(subprocess.Popen(command, text=True, stdout=subprocess.PIPE,
                                                     stderr=subprocess.STDOUT, cwd=self.folder))
        self.addCleanup(process.kill)
        next(line for line in process.stdout if ready in line)
        return process

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.folder.chmod(0o777)
        (self.folder / "requests").touch()
        run("openssl", "req", "-x509", "-nodes", "-newkey", "rsa:2048", "-subj", "/CN=test",
            "-keyout", "key.pem", "-out", "key.pem", cwd=self.folder, check=True)
        (self.folder / "resolv.conf").write_text(
            f"nameserver {FAR}\nsearch lab\noptions timeout:1 attempts:1\n")
        run("mount", "--bind", self.folder / "resolv.conf", "/etc/resolv.conf", check=True)
        self.addCleanup(run, "umount", "/etc/resolv.conf")
        holder = self.start("unshare", "-n", "sh", "-c", "echo ready; exec sleep infinity", ready="ready")
        self.node = ["nsenter", "-n", f"--target={holder.pid}"]
        run("ip", "link", "add", "wire", "type", "veth", "peer", "wire", "netns", str(holder.pid), check=True)
        self.addCleanup(run, "ip", "link", "delete", "wire")
        for place, address in ([], FAR), (self.node, NODE):
            run(*place, "ip", "-batch", "-", check=True,
                input=f"link set lo up\naddress add {address}/24 dev wire\nlink set wire up\n"
                      f"address add fd09::{address[-1]}/64 dev wire nodad\n")
            self.start(*place, sys.executable, HERE / "servers.py", address, self.folder, ready="it serves")
        self.agent = self.start(*self.node, "env", "ORDEAL_AGENT_TOKEN=word", AGENT, "--node=n1",
                                f"--peer=n1={NODE},fd09::2", f"--listen={NODE}:7000", "--state", self.folder,
                                ready="listens on")
        if not self.ask("GET", "/capabilities")["faults"]["request"]["available"]:
            print("skipped: no packet queues")
            sys.exit(77)

    def ask(self, method, path, body=None):
        connection = http.client.HTTPConnection(NODE, 7000)
        self.addCleanup(connection.close)
        connection.request(method, path, body and json.dumps(body), {"Authorization": "Bearer word"})
        reply = connection.getresponse()
        answer = json.load(reply)
        self.assertEqual(reply.status, 200, answer)
        return answer

    def inject(self, shape, kind="request", **keys):
        """Replaces the fault before."""
        self.heal()
        if kind == "request":
            keys["addresses"] = [FAR, "fd09::1"]
        self.fault = f"/faults/{shape}-{len(self._cleanups)}"
        state = self.ask("PUT", self.fault, {"kind": kind, "shape": shape, "ttl_ms": 600_000, **keys})
        self.assertEqual(state["state"], "in-force", state)

    def heal(self):
        for fault in self.ask("GET", "/faults")["faults"]:
            self.ask("DELETE", "/faults/" + fault["fault"])

    def counts(self):
        fault, = (fault for fault in self.ask("GET", "/faults")["faults"] if fault["state"] == "in-force")
        return fault["struck_messages"], fault["messages"]

    def served(self):
        log = self.folder / "requests"
        lines = log.read_text().splitlines()
        log.write_text("")
        return lines

    def await_served(self, count):
        lines = []
        while len(lines) < count:
            lines = (self.folder / "requests").read_text().splitlines()
            os.sched_yield()
        return self.served()

    def each_direction(self):
        """The keys of the fault, a curl on the caller's side, and the server's address."""
        for clients, place, hosts in (True, [], (NODE, "[fd09::2]")), (False, self.node, (FAR, "[fd09::1]")):
            for host in hosts:
                yield {"clients": clients}, lambda *words, place=place: run(*place, *CURL, *words), host

    def need(self, *programs):
        missing = [program for program in programs if not shutil.which(program)]
        if missing:
            self.skipTest(f"it needs {missing}")


class Short(Wires):
    def test_a_reply_is_lost_after_the_request_was_served(self):
        for keys, curl, host in self.each_direction():
            self.inject("lose-reply", **keys)
            for flags in ["http://%s/"], ["https://%s/"], ["https://%s/", "--tls-max", "1.2"]:
                with self.subTest(host=host, flags=flags):
                    self.assertEqual(curl(flags[0] % host, *flags[1:], "-d", "pay").returncode, RESET)
                    self.assertEqual(self.await_served(1), ["POST / 3"])
            self.assertEqual(self.counts(), (3, 3))

    def test_a_silent_loss_reaches_an_open_connection_and_is_never_made_up_for(self):
        connection = http.client.HTTPConnection(NODE)
        self.addCleanup(connection.close)
        connection.request("GET", "/")
        connection.getresponse().read()
        self.inject("lose-reply", clients=True, silent=True)
        connection.request("GET", "/")
        while self.counts() != (1, 1):
            pass
        self.heal()
        self.assertRaises(ConnectionResetError, connection.getresponse)

    def test_the_server_never_sees_a_request_that_gets_a_status(self):
        (self.folder / "large").write_bytes(bytes(300_000))
        for keys, curl, host in self.each_direction():
            self.inject("status", status=429, method="POST", path="/pay/*", **keys)
            for path, data, status in [("/pay/1?a", ["-d", "x"], "429"), ("/pay/2", [], "200"),
                                       ("/pay/3", ["--data-binary", f"@{self.folder}/large"], "429"),
                                       ("/other", ["-d", "x"], "200")]:
                said = curl(f"http://{host}{path}", *data, "-o", "/dev/null", "-w", "%{http_code}")
                self.assertEqual((said.stdout, said.returncode), (status, 0), (host, path, said.stderr))
            self.assertEqual(self.served(), ["GET /pay/2 0", "POST /other 1"])

    def test_a_status_reaches_a_connection_that_is_kept_alive(self):
        for is_older in True, False:
            connection = http.client.HTTPConnection(NODE)
            self.addCleanup(connection.close)
            connection.request("GET", "/")
            connection.getresponse().read()
            if is_older:
                self.inject("status", clients=True, method="POST")
            connection.request("POST", "/", "pay")
            self.assertEqual(connection.getresponse().status, 503)
            self.assertEqual(self.served(), ["GET / 0"])

    def test_a_request_is_repeated_whole(self):
        for keys, curl, host in self.each_direction():
            self.inject("repeat", **keys)
            said = curl(f"http://{host}/echo", "-d", "x" * 9000, "-H", "Transfer-Encoding: chunked",
                        "-H", "Expect: 100-continue")
            self.assertEqual(said.stdout, "x" * 9000)
            self.assertEqual(self.await_served(2), 2 * ["POST /echo 9000"])

    def test_a_held_request_arrives_after_its_caller_has_given_up(self):
        for shape, keys in ("delay", {"delay_us": 60_000_000}), ("hold", {}):
            self.inject(shape, clients=True, calls_max=1, **keys)
            with socket.create_connection((NODE, 80)) as connection:
                connection.sendall(b"GET /late HTTP/1.1\r\n\r\n")
            while self.counts()[0] == 0:
                pass
            run(*CURL, f"http://{NODE}/next", check=True)
            self.assertEqual(self.served(), ["GET /next 0"])
            self.heal()
            self.assertEqual(self.await_served(1), ["GET /late 0"])

    def test_lookups_fail_and_work_again(self):
        def finds(name):
            return run(*self.node, "getent", "ahostsv4", name).returncode == 0

        for shape in "fail", "not-found", "timeout":
            self.inject(shape, "dns", names=["DB"])
            self.assertEqual((finds("db"), finds("queue")), (False, True), shape)
        self.inject("delay", "dns", delay_us=1000)
        self.assertTrue(finds("db"))
        self.assertEqual(self.counts(), (1, 1))

    def test_all_works_again_when_the_agent_is_killed(self):
        self.inject("lose-reply")
        self.ask("PUT", "/faults/names", {"kind": "dns", "shape": "fail", "ttl_ms": 600_000})
        self.assertEqual([run(*self.node, *CURL, host).returncode for host in (FAR, "db")], [RESET, 6])
        self.agent.kill()
        self.agent.wait()
        run(*self.node, *CURL, "db", check=True)
        while "ORDEAL_MESSAGES" in run(*self.node, "iptables-save").stdout:
            pass


class Long(Wires):
    def build(self):
        self.need("go", "musl-gcc")
        run("go", "build", "-o", self.folder / "go-client", HERE / "client.go", check=True,
            env={**os.environ, "CGO_ENABLED": "0"})
        run("musl-gcc", "-static", "-o", self.folder / "musl-client", HERE / "look_up.c", check=True)

    def test_a_share_of_0_changes_nothing(self):
        self.need("nginx")
        self.build()
        (self.folder / "large").write_bytes(os.urandom(100_000_000))
        (self.folder / "nginx.conf").write_text(
            "daemon off; master_process off; error_log stderr notice; pid pid; events {}\n"
            "http { access_log off; client_body_temp_path body; proxy_temp_path proxy;\n"
            "client_max_body_size 0;\n"
            f"upstream far {{ server {FAR}; keepalive 4; }} server {{ listen 8080; location / {{\n"
            "proxy_pass http://far; proxy_http_version 1.1; proxy_set_header Upgrade $http_upgrade;\n"
            "proxy_set_header Connection $http_connection; } } }")
        self.start(*self.node, "nginx", "-p", self.folder, "-c", "nginx.conf", "-e", "stderr",
                   ready="event method")
        url = f"http://{NODE}:8080"
        run(*CURL, "--retry", "30", "--retry-connrefused", url, check=True)
        self.served()

        def behaviour():
            with socket.create_connection((NODE, 8080)) as connection, connection.makefile("rb") as lines:
                connection.sendall(b"GET / HTTP/1.1\r\nHost: a\r\n"
                                   b"Upgrade: websocket\r\nConnection: upgrade\r\n\r\n")
                upgrade = list(iter(lines.readline, b"\r\n"))[0]
                connection.sendall(b"\x81\x02hi")
                frame = lines.read(4)
            run(*CURL, url + "/echo", "--data-binary", "@large", "-o", "back", cwd=self.folder, check=True)
            return [upgrade, frame, run("cmp", "large", "back", cwd=self.folder).returncode,
                    run(*CURL, url, url, "-w", " %{num_connects}\n", check=True).stdout,
                    run(*CURL, url, "-d", "x" * 9000, "-H", "Transfer-Encoding: chunked", check=True).stdout,
                    run(self.folder / "go-client", url, check=True).stdout, self.served()]

        expected = behaviour()
        self.assertEqual(expected[:3], [b"HTTP/1.1 101 Switching\r\n", b"\x81\x02hi", 0])
        for shape in "lose-reply", "status", "repeat":
            for clients in True, False:
                self.inject(shape, clients=clients, share_ppm=0)
                self.assertEqual(behaviour(), expected)
                struck, met = self.counts()
                self.assertTrue(struck == 0 and met >= 8, (shape, struck, met))

    def test_lookups_fail_in_each_library(self):
        self.build()

        def found():
            return [run(*self.node, *program, "db").returncode == 0 for program in
                    (["getent", "hosts"], [self.folder / "musl-client"], [self.folder / "go-client"])]

        for shape in "fail", "not-found", "timeout":
            self.inject(shape, "dns")
            self.assertEqual(found(), 3 * [False], shape)
            self.heal()
            self.assertEqual(found(), 3 * [True], shape)

    def test_redis_has_counted_what_its_client_never_learns(self):
        self.need("redis-server", "redis-cli")
        self.start("redis-server", "--protected-mode", "no", "--save", "", ready="Ready to accept")
        self.inject("lose-reply")
        self.assertIn("reset", run(*self.node, "redis-cli", "-h", FAR, "incr", "paid").stderr)
        self.assertEqual(run("redis-cli", "get", "paid").stdout, "1\n")

    def test_postgresql_has_committed_what_its_client_never_learns(self):
        programs = max(glob.glob("/usr/lib/postgresql/*/bin"), default="")
        self.need(programs + "/postgres", "psql")
        user = ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"]
        run(*user, programs + "/initdb", "-N", "--auth=trust", "db", cwd=self.folder, check=True)
        (self.folder / "db/pg_hba.conf").write_text("host all all all trust\n")
        self.start(*user, programs + "/postgres", "-D", "db", "-h", FAR, "-k", "", ready="ready to accept")
        psql = ["psql", "-XAt", "-h", FAR, "-U", "postgres"]
        client = self.enterContext(subprocess.Popen([*self.node, *psql], text=True, stdin=subprocess.PIPE,
                                                    stdout=subprocess.PIPE, stderr=subprocess.STDOUT))
        print("create table paid (id int);", file=client.stdin, flush=True)
        self.assertEqual(client.stdout.readline(), "CREATE TABLE\n")
        self.inject("lose-reply", calls_max=1)
        self.assertIn("server closed the connection", client.communicate("insert into paid values (1);")[0])
        self.assertEqual(run(*psql, "-c", "table paid").stdout, "1\n")


test_main.main()
