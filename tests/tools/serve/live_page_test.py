"""`ordeal serve` beside a real run, in a real browser. ORDEAL is the path of the program under test."""
import os
import pathlib
import re
import runpy
import signal
import subprocess
import tempfile
import unittest

import test_main

ORDEAL = os.path.abspath(os.environ["ORDEAL"])
BROWSER = runpy.run_path(pathlib.Path(__file__).resolve().parents[2] / "controller/player/browser.py")
PLAN = """version: 1
name: watched
nodes: 3
time_limit: 240s
load: {concurrency: 2, rate: 40}
faults:
  events:
    - {at: 500ms, every: 3s, for: 500ms, fault: pause, target: follower}
"""
ROWS = "document.querySelectorAll('[data-testid=round]').length"


@unittest.skipUnless(BROWSER["PROGRAM"], "the live page's test needs Chromium")
class LivePage(unittest.TestCase):
    def start(self, *arguments):
        process = self.enterContext(subprocess.Popen([ORDEAL, *arguments], cwd=self.folder, text=True,
                                                     stdout=subprocess.PIPE, stderr=subprocess.STDOUT))
        self.addCleanup(process.kill)
        return process

    def read_until(self, process, pattern):
        said = ""
        for line in process.stdout:
            said += line
            if found := re.search(pattern, line):
                return found[0]
        self.fail(said)

    def wait_for_reloads(self, condition):
        """The page reloads by itself, so the test only listens."""
        while not self.browser.evaluate(condition):
            self.browser.events.clear()
            while "Page.loadEventFired" not in self.browser.events:
                self.browser.receive()

    def test_a_round_appears_and_the_verdict_links_to_the_previous_run(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "plan.yaml").write_text(PLAN)
        earlier = self.start("run", "--plan", "plan.yaml", "--time-limit", "1", "--nemesis", "none")
        self.read_until(earlier, "^verdict: ")
        url = self.read_until(self.start("serve", "--port", "0"), r"http://\S+")
        run = self.start("run", "--plan", "plan.yaml")
        self.browser = BROWSER["Browser"](self.folder / "profile")
        self.addCleanup(self.browser.close)
        self.read_until(run, r"^round 1 +pause follower +\d+% served +recovered in .* left")

        self.browser.open(url + "latest")
        self.assertEqual(self.browser.text("[data-testid=verdict]"), "Running")
        self.wait_for_reloads(f"{ROWS} > {self.browser.evaluate(ROWS)}")
        self.assertIn("pause n", self.browser.text("[data-testid=round]"))
        self.browser.wait("document.querySelector('#rate-view canvas, #rate-view svg')")

        run.send_signal(signal.SIGINT)
        self.read_until(run, "^verdict: ")
        self.wait_for_reloads("!!document.querySelector('[data-testid=previous]')")
        self.browser.open(self.browser.evaluate("document.querySelector('[data-testid=previous]').href"))
        self.assertEqual(self.browser.text("h1"), "Comparison of previous run, this run")


if __name__ == "__main__":
    test_main.main()
