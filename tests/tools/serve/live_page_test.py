"""`ordeal serve` beside a real run, in a real browser. ORDEAL is the path of the program under test."""
import os
import pathlib
import re
import runpy
import shutil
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
    - {at: 500ms, every: 2s, for: 500ms, fault: pause, target: follower}
"""
OPERATIONS = "Number(document.querySelector('#timeline-view').dataset.operations)"
ROUNDS = "document.querySelectorAll('[data-testid=round]').length"


@unittest.skipUnless(BROWSER["PROGRAM"], "the live page's test needs Chromium")
class Served(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.url = self.read_until(self.start("serve", "--port", "0"), r"http://\S+")
        self.browser = BROWSER["Browser"](self.folder / "profile", 1366, 768)
        self.addCleanup(self.browser.close)

    def start(self, *arguments):
        # The process also ends if this one is killed.
        command = ["setpriv", "--pdeathsig", "TERM", ORDEAL, *arguments]
        process = self.enterContext(subprocess.Popen(command, cwd=self.folder, text=True,
                                                     stdout=subprocess.PIPE, stderr=subprocess.STDOUT))
        self.addCleanup(process.terminate)
        return process

    def read_until(self, process, pattern):
        said = ""
        for line in process.stdout:
            said += line
            if found := re.search(pattern, line):
                return found[0]
        self.fail(said)

    def simulate(self, plan, seed):
        self.start("sim", "--plan", plan, "--seed", str(seed)).communicate()

    def top_of(self, selector):
        return self.browser.evaluate(f"document.querySelector({selector!r}).getBoundingClientRect().top")

    def column(self, label):
        return self.browser.texts(f"#operations td[data-label={label}]")

    def test_the_list_gains_a_run_and_compares_the_ticked_ones(self):
        browser = self.browser
        self.simulate("raft-primer", 1)
        browser.open(self.url)
        browser.click("[name=run]")
        browser.type("#q", "plants")
        self.simulate("plants/C6", 1)
        browser.wait("document.querySelectorAll('[name=run]').length == 2")
        self.assertEqual(browser.evaluate("[document.activeElement.id, document.activeElement.value]"),
                         ["q", "plants"])
        self.assertEqual(browser.texts("tr:has(:checked) [data-label=Name]"), ["raft-primer"])

        browser.click("[name=run]:not(:checked)")
        browser.load_by(browser.click, "#compare")
        self.assertCountEqual(browser.texts("section:first-of-type th")[1:], ["raft-primer", "C6"])
        browser.load_by(browser.click, "#runs a[href*='/C6/']")
        self.assertEqual(browser.text("[data-testid=verdict]"), "Invalid")
        browser.load_by(browser.click, ".brand a")
        self.assertEqual(browser.text("[data-testid=count]"), "2 runs")

    def test_a_live_run_keeps_the_view_and_its_report_leads_to_the_logs(self):
        browser = self.browser
        (self.folder / "plan.yaml").write_text(PLAN)
        run = self.start("run", "--plan", "plan.yaml")
        self.read_until(run, r"^round 1 +pause follower +\d+% served +recovered in .* left")
        browser.open(self.url + "latest")
        self.assertEqual(browser.text("[data-testid=verdict]"), "Running")
        browser.wait("document.querySelector('#timeline-view canvas')")
        browser.click("#operations summary")
        browser.click("#latency summary")
        browser.choose("#choose-node", "2")
        browser.evaluate("document.querySelector('#timeline').scrollIntoView(); window.sameDocument = true")
        top, operations, rounds = self.top_of("#timeline"), *map(browser.evaluate, (OPERATIONS, ROUNDS))
        self.assertGreater(browser.evaluate("scrollY"), 500)

        browser.wait(f"{OPERATIONS} > {operations} && {ROUNDS} > {rounds}")
        self.assertTrue(browser.evaluate("window.sameDocument"))
        self.assertAlmostEqual(self.top_of("#timeline"), top, delta=2)
        self.assertEqual(len(browser.texts("#operations[open], #latency details[open]")), 2)
        self.assertEqual(browser.evaluate("document.querySelector('#choose-node').value"), "2")
        self.assertLessEqual(set(self.column("Node")), {"n2"})
        self.assertIn("pause n", browser.text("[data-testid=round]"))

        browser.load_by(run.send_signal, signal.SIGINT)
        browser.wait("document.querySelector('a.action')")
        browser.load_by(browser.click, "a.action")
        self.check_logs((self.folder / "store/latest").resolve())
        self.check_report_alone(self.folder / "store/latest/report.html")

    def check_logs(self, run):
        browser = self.browser
        browser.wait("document.querySelector('#timeline-view canvas')")
        browser.click("#operations summary")
        browser.wait("document.querySelector('#operations td')")
        node = self.column("Node")[0]
        browser.choose("#choose-node", node[1:])
        self.assertEqual(set(self.column("Node")), {node})
        browser.click("#operations td button")
        times = [float(re.search(r"-?[\d.]+", text)[0]) for text in browser.texts("#logs td:first-child")]
        self.assertEqual(times, sorted(times))
        self.assertEqual(len(browser.texts("#logs .operation")), 2)

        browser.choose("#log-node", node[1:])
        log = (run / f"nodes/node-{node[1:]}.log").read_text().splitlines()
        shown = browser.texts("#logs code")
        self.assertEqual(shown, log[log.index(shown[0]):][:len(shown)])
        began = re.search(r"\d{4}\S+Z", browser.text("#logs .controls small"))[0]
        # Lines with an exact time stand on the side of the operation that their own timestamps say.
        rows = browser.evaluate("""Array.from(document.querySelectorAll(
            '#logs :is(.line, .operation:has(~ .operation))'),
            (row) => [row.cells[0].textContent, row.querySelector('code')?.textContent])""")
        stamps = [(line or began)[:len(began)] for time, line in rows if time[0].isdigit()]
        self.assertGreater(len(stamps), 1)
        self.assertEqual(stamps, sorted(stamps))

    def check_report_alone(self, report):
        links = "document.querySelectorAll('a[href^=\"./\"]').length"
        self.browser.open(report.as_uri())
        count = self.browser.evaluate(links)
        self.assertGreater(count, 0)
        self.browser.open(pathlib.Path(shutil.copy(report, self.folder)).as_uri())
        self.assertEqual(self.browser.evaluate(links), 0)
        self.browser.click("#relink")
        self.assertEqual(self.browser.evaluate(links), count)

    def test_a_run_links_to_the_previous_one_of_its_plan(self):
        for plan, seed in ("plants/C6", 1), ("plants/C10", 1), ("plants/C6", 2):
            self.simulate(plan, seed)
        self.browser.open(self.url + "latest")
        self.browser.load_by(self.browser.click, "[data-testid=previous]")
        self.assertRegex(self.browser.text("h1"), r"^Comparison of C6 \S+, C6 \S+$")


if __name__ == "__main__":
    test_main.main()
