"""`ordeal shrink` and `ordeal export` on a small local server. The variable ORDEAL names the program."""
import json
import os
import re
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

import test_main

ORDEAL = Path(os.environ["ORDEAL"]).resolve()
NOBODY = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]
# A start empties its store. It logs its settings and every header, and repeats them in its replies.
SERVER = """
import glob, http.server, os, socketserver, sys
here = os.path.dirname(sys.argv[0])
settings = [line.split()[-1].split("=")[-1] for name in [".env", "compose.yaml", "values.yaml"]
            for path in glob.glob(f"{here}/{name}") for line in open(path)]
print("error: started", *["again"] * os.path.exists("lines"), "with", *settings, flush=True)
log = open("lines", "w", buffering=1)
class Handler(http.server.BaseHTTPRequestHandler):
    def reply(self, text):
        print("warning:", *self.headers.values(), flush=True)
        self.send_response(200)
        self.send_header("Set-Cookie", "sid=" + "issued" + "-4711-plum")
        self.end_headers()
        self.wfile.write(text.encode())
    def do_POST(self):
        log.write(self.rfile.read(int(self.headers["Content-Length"])).decode() + "\\n")
        self.reply(" ".join(["stored with", *settings, *self.headers.values()]))
    def do_GET(self):
        self.reply(open("lines").read())
socketserver.TCPServer.allow_reuse_address = True
socketserver.TCPServer(("", 8080), Handler).serve_forever()
"""
FILES = {".env": "LICENCE=env-0815-quince\nTOY_TOKEN=declared-0815-quince\n",
         "compose.yaml": "MAIL_LOGIN: compose-0815-quince\n",
         "values.yaml": "dbPassword: values-0815-quince\n", "orders.db": "data-0815-quince",
         "tls.pem": "-----BEGIN PRIVATE KEY-----\r\nkey-0815-quince\r\n"}
WRITE = ('curl -fsS -i -c jar -H "X-Api-Key: header-0815-quince" -b "sid=cookie-0815-quince" '
         '-H "X-Note: $TOY_TOKEN" "$URL" -d "$MARK"')
KILL = {"at": "1s", "for": "300ms", "fault": "kill"}


class Toy(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(dir="/var/tmp")
        self.addCleanup(folder.cleanup)
        self.top = Path(folder.name)
        (self.top / "toy").mkdir()
        for name, text in {"server.py": SERVER, **FILES}.items():
            (self.top / "toy" / name).write_text(text)

    def start(self, *arguments, cwd=None, program=(ORDEAL,)):
        return subprocess.Popen([*program, *arguments], cwd=cwd or self.top, text=True,
                                env={**os.environ, "TOY_TOKEN": "declared-0815-quince"},
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def ordeal(self, expected, *arguments, **options):
        with self.start(*arguments, **options) as process:
            said = process.communicate()[0]
        self.assertEqual(process.returncode, expected, said)
        return " ".join(said.split())

    def run_toy(self, expected=1, write=WRITE, time_limit="2s", **faults):
        system = {"version": 1, "name": "toy", "nodes": 1,
                  "options": {"port": 8080, "token": {"secret": True, "env": "TOY_TOKEN"}},
                  "commands": {"write": write, "read": 'curl -fsS "$URL"', "footprint": {"read": 1}},
                  "node": {"processes": {"web": ["/usr/bin/python3", "-S", "{{folder}}/server.py"]}},
                  "plan": {"time_limit": time_limit, "expect": {"recovery": "2s", "operations": 3},
                           "faults": faults or {"events": [KILL]}}}
        (self.top / "toy/system.yaml").write_text(json.dumps(system))
        return self.ordeal(expected, "run", "--system", "toy")


class Short(Toy):
    def test_an_export_has_no_secret_and_fails_elsewhere(self):
        self.run_toy()
        said = self.ordeal(0, "export", "store/latest")
        for name in FILES:
            self.assertIn(f"must supply: system/{name}, which was left out", said)
        self.assertIn("must supply: The secret option token", said)
        files = {path.name: path.read_text() for path in (self.top / "toy-bug").rglob("*") if path.is_file()}
        self.assertEqual(set(files), {"issue.md", "report.html", "plan.yaml", "system.yaml", "server.py"})
        for name, text in files.items():
            self.assertEqual(re.findall(rf"\w+-0815-quince|issued-4711|{self.top}", text), [], name)
        for text in ["stored with", "X-Api-Key", "kill -KILL", "read_mark m", "started again", "one run"]:
            self.assertIn(text, files["issue.md"])
        self.assertIn("exists already", self.ordeal(254, "export", "store/latest"))
        original = (self.top / "toy").rename(self.top / "old")
        self.assertIn("Name it with --system", self.ordeal(254, "export", "store/latest", "-o", "more"))
        self.ordeal(0, "export", "store/latest", "-o", "more", "--with", "env", "--system", original,
                    program=["env", "-u", "TOY_TOKEN", ORDEAL])
        self.assertEqual((self.top / "more/system/.env").read_text(),
                         "LICENCE=env-0815-quince\nTOY_TOKEN=REDACTED\n")

        moved = (self.top / "toy-bug").rename(self.top / "another place")
        shutil.rmtree(original)
        shutil.rmtree(self.top / "store")
        self.assertIn("Lost write", self.ordeal(1, "run", "--plan", "plan.yaml", cwd=moved,
                                                program=self.as_ordinary_user(moved)))

    def as_ordinary_user(self, folder):
        if os.geteuid() != 0:
            return [ORDEAL]
        if subprocess.run([*NOBODY, "unshare", "-Urn", "true"]).returncode != 0:
            self.skipTest("this machine denies namespaces to ordinary users")
        self.top.chmod(0o755)
        shutil.chown(folder, 65534)
        # The build may be in a folder that only root can open.
        (self.top / "bin").mkdir()
        for name in ["ordeal", "ordeal-agent", "ordeal-keeper", "ordeal-supervisor", "libordeal_shim.so"]:
            shutil.copy(ORDEAL.parent / name, self.top / "bin")
        return [*NOBODY, "env", "PATH=/usr/sbin:/usr/bin", f"HOME={folder}", self.top / "bin/ordeal"]

    def test_what_is_not_an_invalid_run_is_refused(self):
        released = Path(__file__).parents[2] / "compatibility"
        valid, simulated = released / "0.1/store/small", released / "0.3/shards/sim/1/R19"
        for command in ["shrink", "export"]:
            self.assertIn("Name the folder of a finished run", self.ordeal(254, command, "toy"))
            self.assertIn("is valid. Name an invalid one", self.ordeal(254, command, next(valid.glob("2*"))))
        self.ordeal(0, "export", next(released.glob("0.1/store/stale-read/2*")))
        self.assertIn("# raft: stale read after partition", (self.top / "raft-bug/issue.md").read_text())
        self.assertIn("--shrink FILE", self.ordeal(254, "shrink", next(simulated.glob("2*"))))


class Long(Toy):
    def test_shrinking_survives_a_stop_and_ends_with_one_fault(self):
        pause = {"for": "200ms", "fault": "pause"}
        self.run_toy(time_limit="5s", events=[{**pause, "at": "500ms"}, {**pause, "at": "1500ms"},
                                              {**KILL, "at": "2s"}, {**pause, "at": "3500ms"}])
        with self.start("shrink", "store/latest", "--runs", "2") as first:
            next(line for line in first.stdout if line.startswith("run 2"))
            first.send_signal(signal.SIGINT)
            self.assertIn("the same command continues", " ".join(first.communicate()[0].split()))
        said = self.ordeal(0, "shrink", "store/latest", "--runs", "2")
        self.assertNotIn("run 1:", said)
        self.assertIn("this runs the programs in", said)
        self.assertRegex(said, r"has 1 fault.* fails in 2 of 2 runs. Without its last fault, .* 0 of 1")
        self.ordeal(0, "export", "store/latest")
        self.assertIn("fails in 2 of 2", (self.top / "toy-bug/issue.md").read_text())
        self.assertNotIn("pause", (self.top / "toy-bug/plan.yaml").read_text())
        self.ordeal(1, "run", "--plan", "toy-bug/plan.yaml")

    def test_an_attached_run_is_not_shrunk(self):
        self.run_toy()
        info = self.top / "store/latest/run.json"
        run = json.loads(info.read_text())
        info.write_text(json.dumps({**run, "repeat": [*run["repeat"], "--attach", "shop"]}))
        self.assertIn("this run was attached", self.ordeal(254, "shrink", "store/latest"))

    def test_the_text_alone_shows_the_loss(self):
        if os.geteuid() != 0:
            self.skipTest("the steps need root")
        self.run_toy(write='curl -fsS "$URL" -d "$MARK" -o /dev/null')
        self.ordeal(0, "export", "store/latest")
        text = (self.top / "toy-bug/issue.md").read_text()
        script = "".join(re.findall(r"(?s)```sh\n(.*?)```", text))
        # The script leaves its folder for its reader.
        script = script.replace("-p /var/tmp", f"-p {self.top}")
        unshare = ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
        # As a child, it is not the first process of its namespace.
        pasted = subprocess.run([*unshare, "bash", "-c", 'bash -c "$0"; exit', script], capture_output=True)
        self.assertEqual((pasted.returncode, list(self.top.glob("tmp*"))), (1, []))
        done = subprocess.run([*unshare, "bash", "-c", script], cwd=self.top / "toy-bug", capture_output=True,
                              text=True)
        self.assertEqual((done.returncode, done.stdout, done.stderr.count("curl")), (0, "", 0), text)
        self.assertRegex(next(self.top.glob("tmp*/n1.log")).read_text(), r"(?s)POST.*started again.*GET")


if __name__ == "__main__":
    test_main.main()
