"""Runs the example of docs/guides/extending.md, as `ordeal init` writes it and with a user's mistakes."""
import json
import pathlib
import shutil
import unittest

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
        self.assertEqual((self.folder / "client.py").read_text(), "mine")

    def test_the_built_in_workload_is_valid_and_may_have_a_checker_too(self):
        self.plan(workload={"name": "register"})
        self.change("system.yaml", "register: linearizable", "register: {check: [cat, answer.json]}")
        self.write("answer.json", '{"verdict": "valid", "reason": "looks fine"}')
        self.finish(self.start_run(), 0, "linearizable", "looks fine")
        self.finish(self.start("check", "store/latest"), 2, "--system")

    def test_a_stored_checker_runs_only_on_request(self):
        self.plan("read-only")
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
        self.change("seats.py", "range(count)", "range(50)")
        self.finish(self.start_run(), 2, "verdict: vacuous", "ran out")

    def test_mistakes_are_refused_before_the_load(self):
        self.plan("read-olny")
        self.finish(self.start_run(), 254, "plan.yaml:1: ", "Did you mean 'read-only'")
        self.plan()
        self.write("seats.py", "1 / 0")
        self.finish(self.start_run(), 254, "workload program", "ZeroDivisionError")


if __name__ == "__main__":
    unittest.main()
