"""`ordeal shrink` and `ordeal export` on a small local server. The variable ORDEAL names the program."""
import base64
import json
import os
import re
import shutil
import signal
import subprocess
import tempfile
import unittest
import zlib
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
         '-H "X-Note: $TOY_TOKEN {{shop}} {{till}}" "$URL" -d "$MARK"')
KILL = {"at": "1s", "for": "300ms", "fault": "kill"}
SCRIPT = {"reproduce.sh", "cluster.sh", "load.py", "symptoms.py", "load.json", "operations.jsonl"}
RELEASE = Path(__file__).parents[2] / "stored/0.4/ba5029ff"


def texts_in(folder):
    """By the files' names. A search in the report would miss what it has compressed."""
    files = {path.name: path.read_text() for path in folder.rglob("*") if path.is_file()}
    packed = json.loads(re.search(r'"packed": ?("[^"]*")', files["report.html"])[1])
    files["report.html"] += zlib.decompress(base64.b64decode(packed), -15).decode("latin-1")
    return files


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
                  "options": {"port": 8080, "shop": "medlar", "till": "none",
                              "token": {"secret": True, "env": "TOY_TOKEN"}},
                  "commands": {"write": write, "read": 'curl -fsS "$URL"', "footprint": {"read": 1}},
                  "node": {"processes": {"web": ["/usr/bin/python3", "-S", "{{folder}}/server.py"]}},
                  "plan": {"time_limit": time_limit, "expect": {"recovery": "2s", "operations": 3},
                           "faults": faults or {"events": [KILL]}}}
        (self.top / "toy/system.yaml").write_text(json.dumps(system))
        return self.ordeal(expected, "run", "--system", "toy", "--set", "till=sloe")


class Short(Toy):
    def test_an_export_has_no_secret_and_fails_elsewhere(self):
        self.run_toy()
        self.assertIn("must supply: The commands", self.ordeal(0, "export", "store/latest", "-o", "plain"))
        for name, text in texts_in(self.top / "plain").items():
            if name != "server.py":
                self.assertEqual(re.findall(r"curl|stored with|started again|quince|medlar|\bsloe\b", text),
                                 [], name)
        self.assertIn("add --with commands", self.ordeal(254, "export", "store/latest", "--verify"))
        said = self.ordeal(0, "export", "store/latest", "--with=commands", "--with=logs", "--with=replies")
        for name in FILES:
            self.assertIn(f"must supply: system/{name}, which was left out", said)
        self.assertIn("must supply: The secret option token", said)
        files = texts_in(self.top / "toy-bug")
        self.assertEqual(set(files) ^ SCRIPT,
                         {"issue.md", "report.html", "plan.yaml", "system.yaml", "server.py"})
        for name, text in files.items():
            self.assertEqual(re.findall(rf"\w+-0815-quince|issued-4711|{self.top}", text), [], name)
        for text in ["stored with", "X-Api-Key", "kill_nodes", "read_mark m", "started again", "one run"]:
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
        released = Path(__file__).parents[2] / "stored"
        valid, simulated = released / "0.1/store/small", released / "0.3/shards/sim/1/R19"
        for command in ["shrink", "export"]:
            self.assertIn("Name the folder of a finished run", self.ordeal(254, command, "toy"))
            self.assertIn("is valid. Name an invalid one", self.ordeal(254, command, next(valid.glob("2*"))))
        self.ordeal(0, "export", next(released.glob("0.1/store/stale-read/2*")))
        self.assertIn("# raft: stale read after partition", (self.top / "raft-bug/issue.md").read_text())
        self.assertIn("--shrink FILE", self.ordeal(254, "shrink", next(simulated.glob("2*"))))


class Stored(Toy):
    """Changed copies of a stored run, which need no cluster."""

    def setUp(self):
        super().setUp()
        self.run_folder = shutil.copytree(RELEASE / "store/forgetful/latest", self.top / "run",
                                          ignore=shutil.ignore_patterns("shrunk"))

    def export(self, expected, *flags):
        shutil.rmtree(self.top / "out", ignore_errors=True)
        return self.ordeal(expected, "export", "run", "--system", "run/system", "-o", "out", *flags)

    def change(self, name, **members):
        file = self.run_folder / name
        file.write_text(json.dumps({**json.loads(file.read_text()), **members}))

    def append(self, name, text):
        (self.run_folder / name).parent.mkdir(exist_ok=True)
        with open(self.run_folder / name, "a") as file:
            file.write(text)

    def leaks(self, *kinds):
        self.export(0, *(f"--with={kind}" for kind in kinds))
        return set(re.findall(r"quince-(\w+)", " ".join(texts_in(self.top / "out").values())))

    def test_each_private_text_needs_its_own_flag(self):
        for name in "system/notes.txt", "system/deploy.sh", "system/old/wire.py":
            self.append(name, "a quince-file")
        self.append("control/history.jsonl", "quince-never")
        self.append("system/system.yaml", "# quince-comment\n")
        self.append("system/client.py", 'PASSWORD = "quince-literal"\n')
        self.append("requests.jsonl", '{"index": -1, "calls": [{"reply": "a quince-body"}]}\n')
        history = self.run_folder / "history.jsonl"
        history.write_text(history.read_text().replace("connection refused", "no quince-error "))
        self.change("verdict.json", log_lines=[{"node": "n1", "text": "quince-log"}],
                    unchecked=[{"code": "steps", "text": "quince-quote"}])
        self.assertEqual(self.leaks(), set())
        self.assertTrue((self.top / "out/system/wire.py").exists())
        self.assertEqual(self.leaks("files"), {"file"})
        self.assertEqual(self.leaks("commands"), {"comment"})
        self.assertEqual(self.leaks("logs"), {"log"})
        self.assertEqual(self.leaks("replies"), {"error", "body"})
        self.assertEqual(self.leaks("logs", "replies"), {"log", "error", "body", "quote"})

    def test_the_receiver_is_told_of_files_that_a_program_reads(self):
        self.append("system/client.py", 'FILES = ["limits.json", "users.csv"]\n')
        for name in "limits.json", "users.csv", "plans.json":
            self.append(f"system/{name}", f"a quince-{name}")
        self.assertEqual(self.leaks(), set())
        supply = (self.top / "out/issue.md").read_text().split("You must supply")[1]
        self.assertIn("limits.json, which was left out (--with files)", supply)
        self.assertNotIn("plans.json", supply)
        self.assertEqual(self.leaks("rows"), {"users"})

    def test_rows_need_their_flag(self):
        example = {"mark": "m1", "state": "lost", "counts": {"users": 1}, "rows": {"users": ["quince-row"]}}
        findings = json.loads((self.run_folder / "verdict.json").read_text())["findings"]
        self.change("verdict.json", findings=[*findings, {**findings[0], "checker": "footprints",
                                                          "details": {"examples": [example]}}])
        self.assertEqual(self.leaks("logs", "replies"), set())
        self.assertEqual(self.leaks("rows"), {"row"})

    def test_the_text_names_the_write_the_guarantee_and_only_blamed_faults(self):
        self.export(0)
        text = (self.top / "out/issue.md").read_text()
        self.assertRegex(text, r"^# notebook: lost write after kill\n\n> ..The script has not been tried")
        self.assertRegex(text, r"add \d+. THIS IS THE WRITE")
        self.assertIn("an acknowledged write is never lost", text)
        rounds = json.loads((self.run_folder / "verdict.json").read_text())["rounds"]
        self.change("verdict.json",
                    rounds=[{**each, "outcome": "passed", "anomalies": []} for each in rounds])
        self.export(0)
        self.assertRegex((self.top / "out/issue.md").read_text(), r"^# notebook: lost write\n")

    def test_real_deployments_are_not_verified(self):
        for members in [{"environment": "ssh"}, {"environment": "k8s"}, {"repeat": ["--attach", "shop"]},
                        {"components": [{"name": "web", "nodes": ["n1"], "entry": True}]}]:
            self.change("run.json", **{"environment": "local", "repeat": [], **members})
            self.assertIn("act on a real deployment", self.export(254, "--verify"))
            self.assertFalse((self.top / "out").exists())

    def test_a_file_that_is_too_large_is_refused_by_name(self):
        os.truncate(self.run_folder / "system/wire.py", 3 << 30)
        self.assertIn("wire.py is larger than 128 MiB", self.export(254))
        self.append("vm.json", '{"format": 1, "paths": [' + "0," * 4_000_000 + "0]}")
        self.assertIn("vm.json is too large", self.ordeal(254, "replay", "run"))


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
        self.ordeal(0, "export", "store/latest", "--with", "commands")
        self.assertIn("fails in 2 of 2", (self.top / "toy-bug/issue.md").read_text())
        self.assertNotIn("pause", (self.top / "toy-bug/plan.yaml").read_text())
        self.ordeal(1, "run", "--plan", "toy-bug/plan.yaml")

    def test_an_attached_run_is_not_shrunk(self):
        self.run_toy()
        info = self.top / "store/latest/run.json"
        run = json.loads(info.read_text())
        info.write_text(json.dumps({**run, "repeat": [*run["repeat"], "--attach", "shop"]}))
        self.assertIn("this run was attached", self.ordeal(254, "shrink", "store/latest"))

    def test_the_script_shows_the_loss_of_a_command(self):
        self.run_toy()
        said = self.ordeal(0, "export", "store/latest", "--verify", "--with", "commands")
        self.assertRegex(said, "the bug showed: the final read at n1 lacks.*the bug did not show")


if __name__ == "__main__":
    test_main.main()
