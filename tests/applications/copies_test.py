"""Several copies that share the rounds of one plan. Run it in `with docker`. ORDEAL names the program."""

import json
import os
import signal
import subprocess

import test_main
from daily_use_test import DailyUse
from shop import ORDEAL, disagreements, wait_for

# The rounds last so long that the second copy is up before the first has played them all.
PLAN = """\
version: 1
load: {rate: 3}
expect: {operations: 3, recovery: 10s}
faults:
  random:
    kinds: [kill, pause]
    targets: [one]
    dependencies: true
    gap: [6s, 6s]
    duration: [8s, 8s]
    outage: 9s
    overtime: true
"""
RUN = ["run", "--system", "desk", "--plan", "plan.yaml", "--copies", "2",
       "--skip", "* cache", "--no-control", "--time-limit", "5m"]


class Long(DailyUse):
    def setUp(self):
        super().setUp()
        (self.folder / "plan.yaml").write_text(PLAN)

    def play(self, expected, **variables):
        done = self.ordeal(*RUN, **variables)
        self.said = done.stdout
        self.assertEqual(done.returncode, expected, self.said)
        self.assertEqual(self.leftovers(), "")
        self.assertEqual(disagreements(self.folder / "store"), [], self.said)
        return json.loads(self.stored("verdict.json"))

    def start_both(self):
        run = self.enterContext(subprocess.Popen([ORDEAL, *RUN], cwd=self.folder, env=os.environ, text=True,
                                                 stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                                 stderr=subprocess.STDOUT))
        self.addCleanup(run.kill)
        history = self.folder / "store/latest/copies/2/history.jsonl"
        wait_for(lambda: history.exists() and "start-" in history.read_text(), "a fault in the second copy")
        return run

    def test_two_copies_play_each_round_once_and_have_one_verdict(self):
        verdict = self.play(0)
        names = [each["name"] for each in verdict["rounds"]]
        self.assertEqual(len(names), len(set(names)), self.said)
        planned = {f"{fault} {part}" for fault in ("kill", "pause") for part in ("web", "worker", "db")}
        self.assertLessEqual(planned, set(names), self.said)
        self.assertEqual({each["copy"] for each in verdict["rounds"]}, {1, 2}, self.said)
        other = verdict["copies"][0]["number"]
        self.assertIn(f"copies/{other}/report.html", self.stored("report.html"))
        self.assertIn("other-copies", self.stored(f"copies/{other}/verdict.json"))
        self.assertEqual(len(list((self.folder / "store").glob("*/2*"))), 1)
        compared = self.ordeal("compare", "store/latest", "store/latest").stdout
        self.assertEqual([name for name in names if name not in compared], [], compared)

    def test_the_run_has_the_history_of_the_copy_that_failed(self):
        verdict = self.play(1, MODE="lossy", WORK_SECONDS="0.6")
        own = [each for each in verdict["rounds"] if each["copy"] == verdict["copy"]]
        self.assertIn("failed", [each["outcome"] for each in own], self.said)
        self.assertIn(verdict["headline"].split("the write of ")[1].split()[0], self.stored("history.jsonl"))
        verdict["copies"][0]["headline"] = "a private row"
        (self.folder / "store/latest/verdict.json").write_text(json.dumps(verdict))
        self.assertEqual(self.ordeal("export", "store/latest", "--output", "public").returncode, 0)
        self.assertNotIn("a private row", (self.folder / "public/report.html").read_text())

    def test_an_interrupt_ends_both_with_a_verdict(self):
        run = self.start_both()
        run.send_signal(signal.SIGINT)
        self.assertIn("verdict: ", run.stdout.read())
        self.assertEqual((run.wait(), self.leftovers()), (2, ""))

    def test_a_kill_leaves_no_container_and_no_verdict(self):
        self.start_both().kill()
        wait_for(lambda: not self.leftovers(), "the removal of the copies")
        wait_for(lambda: not list((self.folder / "store").rglob(".work")), "the removal of the unmasked logs")
        self.assertFalse((self.folder / "store/latest/verdict.json").exists())

    def test_a_plan_that_cannot_be_shared_is_refused(self):
        done = self.ordeal(*RUN, "--tries", "3")
        self.assertEqual(done.returncode, 254)
        self.assertIn("Remove --copies", done.stdout)


if __name__ == "__main__":
    test_main.main()
