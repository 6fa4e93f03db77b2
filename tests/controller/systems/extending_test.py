"""Runs the example of docs/guides/extending.md, as `ordeal init` writes it and with a user's mistakes."""
import json
import os
import pathlib
import select
import shutil

import test_main
from folders_test import FolderTest

SOURCES = pathlib.Path(__file__).resolve().parents[3]
PLAN = {"version": 1, "nodes": 1, "time_limit": "1s", "workload": {"name": "seats"},
        "load": {"concurrency": 2, "rate": 400}, "expect": {"operations": 10}}


class Starter(FolderTest):
    def setUp(self):
        super().setUp()
        self.finish(self.start("init", "toy"), 0, "ordeal run --system toy")
        self.plan()

    def plan(self, *faults, **keys):
        events = [{"at": f"{200 + 1000 * i}ms", "for": "100ms", "fault": f} for i, f in enumerate(faults)]
        (self.top / "plan.yaml").write_text(json.dumps({**PLAN, "faults": {"events": events}, **keys}))

    def change(self, name, old, new):
        text = (self.folder / name).read_text()
        self.assertIn(old, text)
        self.write(name, text.replace(old, new))

    def test_the_guide_shows_the_files_as_they_are(self):
        guide = (SOURCES / "docs/guides/extending.md").read_text()
        for name in "seats.py", "check_seats.py", "is_read_only.py":
            self.assertIn("\n" + (self.folder / name).read_text() + "```\n", guide)

    def test_init_overwrites_nothing(self):
        self.write("client.py", "mine")
        self.finish(self.start("init", "toy"), 254, "not an empty folder")
        self.finish(self.start("init", "missing/../toy"), 254, "not an empty folder")
        self.assertEqual((self.folder / "client.py").read_text(), "mine")

    def test_init_blames_the_machine_for_a_missing_tool(self):
        (self.top / "bin").mkdir()
        (self.top / "bin/setpriv").symlink_to(shutil.which("setpriv"))
        self.environment["PATH"] = str(self.top / "bin")
        for text in "services: {web: {image: web}}", '{"services": {}}', "  'services': {}", "services: {":
            (self.top / "compose.yaml").write_text(text)
            self.finish(self.start("init", "shop", "--from", "compose.yaml"), 255, "Docker Compose 2")

    def test_the_built_in_workload_is_valid_and_may_have_a_checker_too(self):
        self.plan(workload={"name": "register"})
        self.change("system.yaml", "register: linearizable", "register: {check: [cat, answer.json]}")
        self.write("answer.json", '{"verdict": "valid", "reason": "looks fine"}')
        output = self.finish(self.start_run(), 0, "linearizable", "looks fine")
        self.assertNotIn("the load began without", output)
        self.finish(self.start("check", "store/latest"), 2, "--system")
        (self.stored / "plan.executed.yaml").unlink()
        self.finish(self.start("check", "store/latest"), 2, "missing or damaged")

    def test_a_model_may_be_a_program(self):
        self.plan(workload={"name": "increments"})
        self.change("system.yaml", "model: register", "model: [python3, register.py]")
        self.write("register.py", (SOURCES / "docs/examples/models/register.py").read_text())
        self.finish(self.start_run(), 0, "linearizable: valid")
        self.finish(self.start("check", "store/latest"), 2, "--system")
        self.change("register.py", 'op["result"] == state', 'op["result"] is None')
        self.finish(self.start("check", "store/latest", "--system", "toy", "--minimise", "small.jsonl"), 1,
                    "the register holds", "minimised: small.jsonl")
        self.finish(self.start_run(), 1, "the register holds")

    def test_a_stored_checker_runs_only_on_request(self):
        self.plan("read-only", time_limit="3s")
        self.finish(self.start_run(), 0, "read-only n1", "is overbooked")
        self.assertIn('"error":"read-only"', (self.stored / "history.jsonl").read_text())
        ran = self.top / "ran"
        with (self.stored / "system" / "check_seats.py").open("a") as checker:
            checker.write(f"open({str(ran)!r}, 'w')\n")
        self.finish(self.start("check", "store/latest"), 2, "verdict: unknown", "--system")
        self.assertFalse(ran.exists())
        self.finish(self.start("check", "store/latest", "--system", "store/latest/system"), 0)
        self.assertTrue(ran.exists())
        self.write("check_seats.py", "import time; time.sleep(1000)")
        self.finish(self.start("check", "store/latest", "--system", "toy", "--seconds", "0.2"), 2, "in time")
        shutil.rmtree(self.stored / "system")
        self.finish(self.start("check", "store/latest"), 2, "verdict: unknown")

    def test_a_checker_leaves_no_child_behind(self):
        self.finish(self.start_run(), 0)
        os.mkfifo(self.top / "alive")
        # The child holds the pipe open for as long as it lives.
        child = ("import subprocess, sys\n"
                 f"pipe = open({str(self.top / 'alive')!r}, 'w')\n"
                 "child = subprocess.Popen(['sleep', '30'], stdout=pipe)\n"
                 "print('started', file=pipe, flush=True)\n")
        for killed in False, True:
            self.write("check_seats.py", child + ("child.wait()" if killed else "sys.exit(1)"))
            alive = os.open(self.top / "alive", os.O_RDONLY | os.O_NONBLOCK)
            self.addCleanup(os.close, alive)
            process = self.start("check", "store/latest", "--system", "toy")
            select.select([alive], [], [], 60)
            self.assertIn(b"started", os.read(alive, 100))
            if killed:
                process.kill()
            self.finish(process, -9 if killed else 2)
            self.assertTrue(select.select([alive], [], [], 20)[0], "the checker's child still runs")
            self.assertEqual(os.read(alive, 100), b"")

    def test_the_checker_finds_the_bug_and_the_report_shows_it(self):
        self.plan("kill")
        self.finish(self.start_run("--set", "durable=no"), 1, "Invariant violation of flight-")
        self.assertIn("invoked book of", (self.stored / "report.html").read_text())
        recheck = "check", "store/latest", "--system", "toy"
        self.finish(self.start(*recheck), 1, "Invariant violation")
        self.write("check_seats.py", """print('{"verdict": "valid"}')""")
        self.finish(self.start(*recheck), 2, "verdict: vacuous", "Repeat the run")

    def test_a_fault_without_verify_is_vacuous(self):
        self.plan("read-only")
        self.change("system.yaml", "verify:", "# verify:")
        self.finish(self.start_run(), 2, "verdict: vacuous", "read-only was never verified")

    def test_a_workload_that_runs_out_is_vacuous(self):
        self.change("seats.py", "range(count)", "range(10)")
        self.finish(self.start_run(), 2, "verdict: vacuous", "ran out")

    def test_mistakes_are_refused_before_the_load(self):
        self.plan("read-olny")
        self.finish(self.start_run(), 254, "plan.yaml:1: ", "Did you mean 'read-only'")
        self.plan()
        self.write("seats.py", "1 / 0")
        self.finish(self.start_run(), 254, "workload program", "ZeroDivisionError")


class Events(FolderTest):
    def test_faults_wait_for_restarts_and_changes_of_the_leader(self):
        names = {"node-started": "first", "leader-elected": "second", "leader-stepped-down": "third"}
        faults = {name: {"inject": ["touch", "{{data}}/" + name], "heal": ["rm", "-f", "{{data}}/" + name],
                         "verify": ["test", "-e", "{{data}}/" + name]} for name in names.values()}
        events = [{"at": "100ms", "for": "100ms", "fault": "kill"}]
        events += [{"when": event, "for": "100ms", "fault": name, "target": "that-node"}
                   for event, name in names.items()]
        code = """import itertools
terms = itertools.cycle([None, 1])
def change(op, answer):
    return {"type": "ok", "value": next(terms)} if op["f"] == "status" else answer"""
        self.describe(code, faults=faults, plan={"time_limit": "4s", "faults": {"events": events}})
        output = self.start_run().communicate(timeout=120)[0]
        history = map(json.loads, (self.stored / "history.jsonl").read_text().splitlines())
        done = [op["f"] for op in history if op["process"] == "nemesis" and op["type"] == "ok"]
        for name in names.values():
            self.assertIn("start-" + name, done, output)
        self.assertLess(done.index("stop-kill"), done.index("start-first"))


if __name__ == "__main__":
    test_main.main()
