"""The `write` command on applications in Docker. Run it in `with docker`. ORDEAL names the program."""

import json
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

import test_main
from shop import NO_FAULTS, ORDEAL, ROOT, disagreements

HERE = Path(__file__).resolve().parent
KILL_WORKER = """\
version: 1
time_limit: 4s
load: {rate: 4}
expect: {operations: 3, recovery: 4s}
faults: {events: [{at: 2s, for: 500ms, fault: kill, target: worker}]}
"""


class Application(unittest.TestCase):
    source = HERE / "desk"

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(shutil.copytree(self.source, Path(folder.name) / "project"))

    def ordeal(self, *arguments, **variables):
        return subprocess.run([ORDEAL, *arguments], cwd=self.folder, env={**os.environ, **variables},
                              text=True, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT)

    def run_system(self, expected, plan=None, **variables):
        """Returns the finding about the footprints."""
        if plan:
            (self.folder / "plan.yaml").write_text(plan)
        done = self.ordeal("run", "--system", self.source.name, *(["--plan", "plan.yaml"] if plan else []),
                           **variables)
        self.said = done.stdout
        self.assertEqual(done.returncode, expected, self.said)
        self.assertEqual(disagreements(self.folder / "store"), [], self.said)
        findings = json.loads(self.stored("verdict.json"))["findings"]
        return next(each for each in findings if each["checker"] == "footprints")

    def stored(self, name):
        return (self.folder / "store/latest" / name).read_text()

    def assert_not_stored(self, password):
        for file in (self.folder / "store").rglob("*"):
            self.assertFalse(file.is_file() and password.encode() in file.read_bytes(), file)

    def check_lost_job_is_found(self, **variables):
        # Requests come at random times, so only a worker that is far behind surely holds a job.
        plan = KILL_WORKER.replace("rate: 4", "rate: 9").replace("time_limit: 4s", "time_limit: 3s")
        finding = self.run_system(1, plan, MODE="lossy", WORK_SECONDS="0.3", **variables)
        self.assertEqual(finding["anomaly"], "half-done", self.said)
        right, wrong = finding["details"]["examples"]
        self.assertEqual((right["counts"]["tickets"], right["counts"]["re'ceipts"]), (1, 1))
        self.assertEqual((wrong["counts"]["tickets"], wrong["counts"]["re'ceipts"]), (1, 0))
        self.assertIn(f"ti&quot;tle={wrong['mark']}", self.stored("report.html"))
        self.assertIn("1 round: 1 failed", self.said)
        self.assert_not_stored("quince-4711")


class Short(Application):
    def test_a_lost_job_is_found_in_postgresql(self):
        self.check_lost_job_is_found()


class Long(Application):
    def test_a_lost_job_is_found_in_sqlite(self):
        self.check_lost_job_is_found(FILE="/data/desk.db")

    def test_a_job_table_a_slow_worker_a_capped_feed_and_cached_logins_are_valid(self):
        self.run_system(0)
        self.assertIn("add `ignore: [feed]` to `commands`", " ".join(self.said.split()))
        self.assertNotIn("because the load ended first", self.said)

    def test_an_ignored_table_is_not_checked(self):
        with (self.folder / "desk/system.yaml").open("a") as system:
            system.write("  ignore: [re*]\n")
        self.run_system(0, KILL_WORKER, MODE="lossy", WORK_SECONDS="0.3")

    def test_a_half_done_write_without_an_acknowledgement_needs_atomic(self):
        plan = KILL_WORKER.replace("target: worker", "target: web").replace("rate: 4", "rate: 9")
        plan += "client: {operation_timeout: 5s}\n"
        self.assertGreater(self.run_system(0, plan, MODE="split")["details"]["unknown-half-done"], 0)
        self.assertIn("`atomic: true`", self.said.partition("\nnext: ")[2])
        with (self.folder / "desk/system.yaml").open("a") as system:
            system.write("  atomic: true\n")
        self.assertEqual(self.run_system(1, plan, MODE="split")["anomaly"], "half-done", self.said)

    def test_old_rows_do_not_hide_a_lost_job(self):
        self.check_lost_job_is_found(OLD_ROWS="1000000")


# The following need `real/with`.

class Billing(Application):
    """The steps of docs/guides/your-application.md."""
    source = ROOT / "docs/examples/billing"

    def setUp(self):
        super().setUp()
        self.assertEqual(self.ordeal("init", "billing", "--from", "compose.yaml").returncode, 0)
        system = self.folder / "billing/system.yaml"
        system.write_text(system.read_text().replace("#commands:", "commands:").replace("#  ", "  "))

    def test_no_fault_is_valid(self):
        self.run_system(0, NO_FAULTS)

    def test_the_defaults_lose_jobs(self):
        self.assertGreater(self.run_system(1)["details"]["half-done"], 0, self.said)
        self.assert_not_stored("example-7731")

    def test_late_acknowledgements_double_them(self):
        self.assertGreater(self.run_system(1, SAFE="1")["details"]["duplicated"], 0, self.said)

    def test_an_idempotent_task_is_valid(self):
        self.run_system(0, (self.folder / "database-only.yaml").read_text(), SAFE="once")


class WordPress(Application):
    source = HERE / "real/wordpress"

    def test_no_fault_is_valid(self):
        self.run_system(0, NO_FAULTS)

    def test_lost_replies_double_posts(self):
        finding = self.run_system(1, (self.folder / "lose-replies.yaml").read_text())
        self.assertGreater(finding["details"]["duplicated"], 0, self.said)
        for password in "rootsecret91", "wpsecret4711":
            self.assert_not_stored(password)


class Gitea(Application):
    source = HERE / "real/gitea"

    def test_no_fault_is_valid(self):
        self.assertIn("1 in repository", self.run_system(0, NO_FAULTS.replace("4s", "10s"))["why"])


if __name__ == "__main__":
    test_main.main()
