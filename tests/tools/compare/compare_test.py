"""`ordeal compare` on simulated runs and on those of earlier releases. ORDEAL is the program's path."""
import json
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path
from urllib.parse import unquote

import test_main

ROOT = Path(__file__).resolve().parents[3]
ORDEAL = Path(os.environ["ORDEAL"]).absolute()
RELEASED = ROOT / "tests/stored/0.4/ba5029ff/store"
REFUSED = 254
ISOLATE = "at: 1s, for: 3s, fault: partition, shape: isolate-one, target: leader"


def row(comparison: dict, table: str, name: str) -> dict:
    [found] = [each for each in comparison["tables"][table] if each["name"] == name]
    return found


def names(comparison: dict) -> list[str]:
    return [each["name"] for each in comparison["tables"]["served"]]


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.program: list[str | Path] = [ORDEAL]

    def ordeal(self, *words: str | Path, code: int = 0) -> subprocess.CompletedProcess:
        done = subprocess.run([*self.program, *words], cwd=self.folder, text=True, capture_output=True)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def comparison(self, *words: str | Path, code: int = 0) -> dict:
        """Leaves what a person would have seen in `self.text`."""
        done = self.ordeal(*words, "--json", code=code)
        self.text = done.stderr
        return json.loads(done.stdout)["results"][-1]["details"]

    def simulate(self, name: str, *events: str, settings: str = "") -> str:
        listed = ", ".join(f"{{{event}}}" for event in events)
        (self.folder / "plan.yaml").write_text(
            f"version: 1\nname: {name}\ntime_limit: 10s\nload: {{rate: 60}}\n{settings}\n"
            f"client: {{operation_timeout: 1s}}\nfaults: {{events: [{listed}]}}\n")
        self.ordeal("sim", "plan.yaml")
        return f"store/{name}/latest"


class Rounds(Case):
    def test_names_do_not_depend_on_the_seed(self) -> None:
        events = ["at: 1s, for: 1s, fault: kill, target: leader",
                  "when: node-started, after: 2s, for: 1s, fault: pause, target: that-node",
                  "at: 7s, for: 1s, fault: pause, target: one",
                  "at: 7s, for: 1s, fault: clock, shape: fast, target: n2"]
        runs = [self.simulate(f"s{seed}", *events, settings=f"seed: {seed}") for seed in (1, 2, 3)]
        for run in self.comparison("compare", *runs)["runs"]:
            self.assertCountEqual(run["rounds"], ["kill leader", "pause that-node at node-started",
                                                  "clock fast n2 + pause one"])

    def test_only_the_round_that_changed_is_marked(self) -> None:
        events = ["at: 1s, for: 1s, fault: clock, shape: fast, target: n1",
                  "at: 3s, for: 5s, fault: kill, target: 'n1,n2'"]
        runs = [self.simulate(f"of{nodes}", *events, settings=f"nodes: {nodes}") for nodes in (3, 5)]
        comparison = self.comparison("compare", *runs)
        self.assertEqual(comparison["differing_rounds"], ["kill n1,n2"])
        self.assertRegex(self.text, r"(?m)^\* +kill n1,n2 +0% +[1-9]\d+%$")
        self.assertRegex(self.text, r"(?m)^ +clock fast n1 +100% +100%$")

    def test_a_run_does_not_differ_from_itself(self) -> None:
        run = self.simulate("same", ISOLATE)
        [result] = json.loads(self.ordeal("compare", run, run, "--json").stdout)["results"]
        self.assertEqual(result["verdict"], "alike")
        self.assertEqual([each["label"] for each in result["details"]["runs"]], ["run 1", "run 2"])

    def test_rounds_match_by_name_and_repeated_ones_add_up(self) -> None:
        clock = "for: 1s, fault: clock, shape: fast, target: n1"
        comparison = self.comparison("compare", self.simulate("a", ISOLATE, f"at: 8s, {clock}"),
                                     self.simulate("b", f"at: 1s, every: 2s, {clock}"), self.simulate("c"))
        once, often, never = row(comparison, "served", "clock fast n1")["cells"]
        self.assertGreater(often["requests"], 3 * once["requests"])
        self.assertIsNone(never)
        self.assertEqual(comparison["differing_rounds"], [])
        self.assertIn("not in every run: 2 of 2", self.text)

    def test_targets_are_ignored_only_between_protocols(self) -> None:
        kill = "at: 1s, for: 1s, fault: kill, target: "
        leader, one = self.simulate("a", kill + "leader"), self.simulate("b", kill + "one")
        other = self.simulate("c", kill + "one", settings="protocol: crdt")
        self.assertEqual(names(self.comparison("compare", leader, one)), ["kill leader", "kill one"])
        self.assertEqual(names(self.comparison("compare", leader, other)), ["kill"])


class StoredRuns(Case):
    def test_every_released_run_keeps_its_verdict(self) -> None:
        plans = (ROOT / "tests/stored").glob("**/store/*/2*/plan.executed.yaml")
        runs = sorted(plan.parent for plan in plans)
        self.assertGreater(len(runs), 15)
        cells = row(self.comparison("compare", *runs), "properties", "guarantees")["cells"]
        for run, cell in zip(runs, cells, strict=True):
            # These lack fencing or read locally, so their plans exceed the guarantees.
            is_excused = run.parent.name in ("lock", "redlock-unfenced", "many-simulated")
            stored = json.loads((run / "verdict.json").read_text())["verdict"]
            self.assertEqual(cell["verdict"], "valid" if is_excused else stored, run)

    def test_a_released_round_gets_a_name_and_keeps_its_result(self) -> None:
        runs = RELEASED / "lost-sales/latest", RELEASED / "suite/latest"
        failed = [each for each in self.comparison("compare", *runs)["tables"]["result"]
                  if each["cells"][0]["outcome"] == "failed"]
        [checked] = json.loads(self.ordeal("check", runs[0], "--json", code=1).stdout)["results"]
        rounds = checked["details"]["rounds"]
        self.assertTrue(failed)
        self.assertEqual([each["name"] for each in failed],
                         [each["name"] for each in rounds if each["outcome"] == "failed"])

    def test_a_control_is_not_a_property(self) -> None:
        run = shutil.copytree(RELEASED / "lost-sales/latest", self.folder / "controlled")
        verdict = json.loads((run / "verdict.json").read_text())
        verdict["findings"].append(verdict["findings"][-1] | {"checker": "control", "verdict": "valid"})
        (run / "verdict.json").write_text(json.dumps(verdict))
        self.assertNotIn("passes control", self.ordeal("compare", run, run).stdout)

    def test_the_page_links_to_the_reports_and_names_stay_text(self) -> None:
        run = self.simulate("plain", ISOLATE)
        odd = shutil.copytree(self.folder / run, self.folder / 'a "b" #ü')
        info = json.loads((odd / "run.json").read_text())
        (odd / "run.json").write_text(json.dumps(info | {"name": '"><script>\x1b[2J'}))
        self.assertNotIn("\x1b", self.ordeal("compare", run, odd, "--report", "store/page.html").stdout)
        page = (self.folder / "store/page.html").read_text()
        self.assertNotIn("<script", page)
        links = re.findall(r'href="([^#"]+)"', page)
        self.assertEqual([(self.folder / "store" / unquote(link)).is_file() for link in links], [True, True])


class Mistakes(Case):
    def test_arguments(self) -> None:
        run = self.simulate("good")
        for words, says in (([], "at least two runs"), (["nowhere"], "nowhere does not exist"),
                            (["store/good"], "is not a run.* such as store/good/latest"),
                            (["plan.yaml"], "plan.yaml is not a run"),
                            ([run, "--report", f"{run}/history.jsonl"], "would replace"),
                            ([run, "--report", "no/page.html"], "its folder does not exist")):
            with self.subTest(words):
                self.assertRegex(self.ordeal("compare", run, *words, code=REFUSED).stderr, says)
        self.assertFalse((self.folder / "comparison.html").exists())

    def test_a_file_that_is_cut_or_missing(self) -> None:
        run = RELEASED / "forgetful/latest"
        for name in "run.json", "verdict.json", "history.jsonl", "plan.executed.yaml":
            with self.subTest(name):
                copy = shutil.copytree(run, self.folder / f"bad-{name}")
                (copy / name).write_text("".join((run / name).read_text().splitlines(True)[1:4]))
                self.assertIn(copy.name, self.ordeal("compare", run, copy, code=REFUSED).stderr)
                (copy / name).unlink()
                self.assertIn(copy.name, self.ordeal("compare", run, copy, code=REFUSED).stderr)


if __name__ == "__main__":
    test_main.main()
