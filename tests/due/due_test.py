"""Tests `./test --due` in a small repository with jobs of its own."""

import dataclasses
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

import test_main
from checkout import Checkout
from job import Job
from repository import Repository
from runner import Runner
from schedule import Due, Urgency, candidates, companion
from table import TABLE, Row, read_table, write_table

HERE = Path(__file__).resolve().parent
# Reports the id of an orphan in a session of its own, which never ends, and does not end either.
ENDLESS = "(setsid sh -c 'echo $$ >../../pipe; exec tail -f /dev/null' &); tail -f /dev/null"


class Clone(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="due test ")))
        shutil.copytree(HERE, self.root / "tests/due", ignore=shutil.ignore_patterns("results.tsv"))
        self.write("tests/due/jobs.py", "print(open('jobs.json').read())")
        self.write("cmake/packages.sh", "ordeal_build() { :; }")
        self.write("tests/support/needs.sh", 'needs_of() { echo "install-$1" >>../../ran; }')
        self.write(".gitignore", "/build/")
        self.write("build/ran", "")
        os.mkfifo(self.root / "build/pipe")
        self.git("init", "-q")
        self.program = [sys.executable, "-B", self.root / "tests/due/main.py"]

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def git(self, *arguments):
        subprocess.run(["git", "-c", "user.name=t", "-c", "user.email=t@example.org", "-c",
                        "commit.gpgsign=false", *arguments], cwd=self.root, check=True)

    def commit(self):
        self.git("add", "-A")
        self.git("commit", "-qm", "change")

    def jobs(self, **jobs):
        """A job is a command, or some fields. It notes its name when it starts."""
        listed = []
        for name, fields in jobs.items():
            job = Job(**{"name": name, "command": "true", "minutes": 1, "folders": [name], "alone": True,
                         **(fields if isinstance(fields, dict) else {"command": fields})})
            job.command = f"echo {name} >>../../ran; {job.command}"
            listed.append(dataclasses.asdict(job))
        self.write("jobs.json", json.dumps(listed))
        self.commit()

    def start(self, arguments="--due 20", code=0, **variables):
        """Returns the jobs that started."""
        self.write("build/ran", "")
        done = subprocess.run([*self.program, *arguments.split()], text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, env={**os.environ, **variables})
        self.assertEqual(done.returncode, code, done.stdout)
        self.said = done.stdout
        return (self.root / "build/ran").read_text().split()

    def results(self):
        return {name: row.result for name, row in read_table(self.root).items()}


class Results(Clone):
    def test_a_skip_is_never_a_pass(self):
        self.jobs(a="true", b="echo 'skipped: no kernel'; exit 77", c="echo 'skipped: one case'", d="exit 3")
        self.start(code=1)
        self.assertEqual(self.results(), {"a": "passed", "b": "skipped", "c": "partial", "d": "failed"})
        self.assertEqual(self.start("--long", 1), ["d", "b", "c"])
        self.start("--long b", 77)
        self.start("--status")
        self.assertRegex(self.said, r"(?s)b +skipped +\d+ +never +\(no kernel\).*3 of 4 jobs are due")

    def test_only_committed_sources_count_and_the_table_is_not_one(self):
        self.jobs(a="! test -e bug")
        self.write("bug", "")
        self.assertEqual(self.start(), ["a"])
        self.assertIn("uncommitted changes are not tested", self.said)
        self.git("add", TABLE)
        self.git("commit", "-qm", "results")
        self.assertEqual(self.start(), [])
        passed = read_table(self.root)["a"]
        self.commit()
        self.start(code=1)
        self.assertEqual(read_table(self.root)["a"].passed_commit, passed.commit)

    def test_failed_and_new_jobs_come_before_changed_and_old_ones(self):
        self.jobs(old="true", changed="true", failed="false", removed="true")
        self.start(code=1)
        self.write("changed/file", "")
        self.write("older/file", "")
        self.jobs(old="true", changed="true", new="true", failed="true")
        self.assertEqual(self.start(), ["failed", "new", "changed", "old"])
        self.assertNotIn("removed", self.results())

    def test_the_next_turn_comes_only_after_a_pass(self):
        for command, code, turn in ("true", 0, "0"), ("false", 1, "1"), ("true", 0, "1"):
            self.jobs(a=f"echo $ORDEAL_TURN $GTEST_FILTER >>../../ran; {command}")
            self.assertEqual(self.start(code=code, GTEST_FILTER="Nothing"), ["a", turn])

    def test_a_build_runs_once_and_its_failure_fails_its_jobs(self):
        broken = {"needs": "db", "build": "echo build >>../../ran; false"}
        self.jobs(a=broken, b=broken, c="true")
        self.assertEqual(self.start(code=1), ["install-db", "build", "c"])
        self.assertEqual(self.results(), {"a": "failed", "b": "failed", "c": "passed"})

    def test_a_release_needs_a_pass_of_every_job_since_the_last(self):
        self.jobs(a="true", b="true")
        self.start()
        self.git("tag", "v1")
        self.jobs(a=":", b=":")
        self.start("--long a")
        self.start("--status --since v1", 1)
        self.assertIn("1 of 2 jobs", self.said)
        self.start()
        self.start("--status --since v1")

    def test_bad_input_starts_nothing_and_loses_nothing(self):
        self.jobs(raft="true")
        for arguments in "--due", "--due soon", "--due 0", "--due nan", "--status --since v9", "--long rafft":
            self.assertEqual(self.start(arguments, 254), [])
        self.assertIn("Did you mean raft?", self.said)
        self.write(TABLE, "<<<<<<< HEAD\n")
        self.start(code=254)
        self.assertIn("results.tsv:1: ", self.said)
        self.assertEqual((self.root / TABLE).read_text(), "<<<<<<< HEAD\n")

    def test_a_merged_table_from_windows_keeps_the_later_result_and_the_last_pass(self):
        passed = Row("a", "passed", time="2026", passes=1, passed_time="2026")
        write_table(self.root, {"1": Row("a", "failed", time="2027"), "2": passed})
        self.write(TABLE, "\ufeff" + (self.root / TABLE).read_text().replace("\n", "\r\n"))
        self.assertEqual(read_table(self.root)["a"],
                         dataclasses.replace(passed, result="failed", time="2027"))


class Endings(Clone):
    def test_a_killed_run_leaves_no_process_and_the_next_goes_on(self):
        self.jobs(a="true", b=f'if [ "$ORPHAN" ]; then ! kill -0 $ORPHAN; else {ENDLESS}; fi', c="true")
        with subprocess.Popen([*self.program, "--long"], stdout=subprocess.DEVNULL) as first:
            try:
                orphan = (self.root / "build/pipe").read_text().strip()
                self.assertEqual(self.start(code=254), [])
            finally:
                first.kill()
        self.assertEqual(self.start(ORPHAN=orphan), ["b", "c"])

    def test_at_the_deadline_a_job_or_a_build_is_stopped_and_has_no_result(self):
        self.jobs(a="true")
        repository = Repository(self.root)
        checkout = Checkout(repository)
        self.enterContext(checkout.owned)
        self.enterContext(checkout.in_use)
        orphan = self.root / "build/pipe"
        for job in Job("a", ENDLESS, 1), Job("a", "true", 1, build=ENDLESS):
            orphan.unlink()
            runner = Runner(repository, checkout, time.monotonic(), 100)
            runner.now = lambda: 100 if orphan.exists() and orphan.read_text() else 0
            runner.run([Due(job, Row("a"), Urgency.NEW)])
            self.assertRaises(ProcessLookupError, os.kill, int(orphan.read_text()), 0)
            self.assertEqual(self.results(), {"a": "new"})

    def test_a_job_that_cannot_end_in_time_is_named_and_not_started(self):
        self.jobs(a={"minutes": 40}, b="true")
        self.assertEqual(self.start(), ["b"])
        self.assertIn("The longest is a, with --due 41", self.said)
        self.start(code=77)

    def test_two_jobs_run_side_by_side(self):
        self.jobs(a={"command": "echo >../../pipe", "alone": False},
                  b={"command": "cat ../../pipe", "alone": False})
        self.assertCountEqual(self.start(), ["a", "b"])


class Order(unittest.TestCase):
    def test_the_oldest_jobs_get_the_last_third(self):
        changed = Due(Job("changed", "", 1), Row("changed", time="2027"), Urgency.CHANGED)
        old = Due(Job("old", "", 1), Row("old", time="2026"), Urgency.OLD)
        self.assertEqual([candidates([old, changed], now, 900) for now in (539, 541, 841)],
                         [[changed, old], [old, changed], []])

    def test_a_short_run_notices_a_hang_and_tries_its_fix_first(self):
        job = Job("a", "", 9)
        self.assertLess(Due(job, Row("a", "passed", seconds=300), Urgency.OLD).limit_seconds, 20 * 60)
        hung = Due(job, Row("a", "failed", time="2027", seconds=1800), Urgency.MAYBE_FIXED)
        new = Due(Job("b", "", 1), Row("b"), Urgency.NEW)
        self.assertEqual(candidates([new, hung], 0, 12 * 60), [hung, new])

    def test_a_companion_needs_no_build_and_does_not_delay_a_job_that_runs_alone(self):
        jobs = Job("alone", "", 1, alone=True), Job("unbuilt", "", 1), Job("long", "", 5), Job("short", "", 1)
        ranked = [Due(job, Row(job.name), Urgency.NEW) for job in jobs]
        self.assertEqual(companion(ranked, {"alone", "long", "short"}, 100).job.name, "short")
        self.assertIsNone(companion(ranked, {"alone", "long", "short"}, 10))


if __name__ == "__main__":
    test_main.main()
