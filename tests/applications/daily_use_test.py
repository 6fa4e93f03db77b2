"""What a team does after an invalid run, on Docker. Run it in `with docker`. ORDEAL names the program."""

import json
import os
import re
import shlex
import signal
import subprocess

import test_main
from footprints_test import Application
from shop import ORDEAL, shell, wait_for

LOSSY = {"MODE": "lossy", "WORK_SECONDS": "0.3"}
# Only a worker that is far behind surely holds a job when it is killed.
# The second fault waits until a count has shown that loss, which otherwise may belong to either round.
TWO_ROUNDS = """\
version: 1
load: {rate: 9}
expect: {operations: 3, recovery: 4s}
faults:
  events:
    - {round: 1, at: 1s, for: 500ms, fault: kill, target: worker}
    - {round: 2, at: 8s, for: 500ms, fault: pause, target: web}
"""
RUN = ["run", "--system", "desk", "--plan", "plan.yaml", "--no-control"]


class DailyUse(Application):
    def setUp(self):
        super().setUp()
        (self.folder / "plan.yaml").write_text(TWO_ROUNDS)

    def leftovers(self):
        lists = [("ps", "--all"), ("network", "ls"), ("volume", "ls")]
        return "".join(shell("docker", *each, "--quiet", "--filter=label=ordeal.run") for each in lists)

    def inspect(self, *flags):
        """Returns the waiting run, and what it has said."""
        run = self.enterContext(subprocess.Popen(
            [ORDEAL, *RUN, "--inspect", *flags], cwd=self.folder, env={**os.environ, **LOSSY}, text=True,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT))
        self.addCleanup(run.kill)
        said = ""
        for line in run.stdout:
            said += line
            if line.startswith("Press Ctrl-C"):
                return run, said
        self.fail(said)


class Short(DailyUse):
    def test_a_shell_opens_after_the_failed_round_and_a_kill_leaves_nothing(self):
        run, said = self.inspect("--only", "kill worker")
        self.assertIn("Half-done write", said)
        self.assertNotIn("pause web", said)
        words = shlex.split(re.search(r"(?m)^  db-1 at [\d.]+ +(.*)", said)[1])
        words.remove("-it")
        self.assertEqual(shell(*words, "-c", "echo $((6 * 7))"), "42\n")
        self.assertNotEqual(self.leftovers(), "")
        run.kill()
        wait_for(lambda: not self.leftovers(), "the removal of the copy")


class Long(DailyUse):
    def test_an_interrupt_ends_the_inspection_with_the_verdict(self):
        run, said = self.inspect()
        self.assertNotIn("pause web", said)
        run.send_signal(signal.SIGINT)
        self.assertIn("verdict: invalid", run.stdout.read())
        self.assertEqual((run.wait(), self.leftovers()), (1, ""))

    def test_the_printed_lines_repeat_a_round_and_accept_it(self):
        said = self.ordeal(*RUN, **LOSSY).stdout
        self.assertIn("round 1 alone: ", said)
        command = shlex.split(re.search(r"(?m)^round 1 alone: ordeal (.*)", said)[1])
        self.assertEqual(command, [*RUN, "--only", "kill worker", "--tries", "20"])
        alone = self.ordeal(*command, **LOSSY)
        self.assertEqual(alone.returncode, 1, alone.stdout)
        self.assertEqual(len(re.findall(r"(?m)^verdict: invalid", alone.stdout)), 1, alone.stdout)
        entry = re.search(r"(?m)^  - \{round: .*", alone.stdout)[0].replace("WHY", '"<b>not now</b>"')
        with (self.folder / "desk/system.yaml").open("a") as system:
            system.write(f"known:\n{entry}\n")
        known = self.ordeal(*RUN, "--summary", "summary.md", **LOSSY)
        self.assertEqual(known.returncode, 0, known.stdout)
        self.assertEqual(json.loads(self.stored("verdict.json"))["verdict"], "invalid")
        self.assertEqual(self.ordeal("check", "store/latest").returncode, 0)
        summary = (self.folder / "summary.md").read_text()
        self.assertRegex(summary, r"\| kill worker-1 \|.*\| known \|")
        for page in summary, self.stored("report.html"):
            self.assertIn("not now", page)
            self.assertNotIn("<b>not now", page)


if __name__ == "__main__":
    test_main.main()
