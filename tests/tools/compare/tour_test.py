"""`ordeal tour`. The environment variable ORDEAL is the program's path."""
import os
import re
import shutil
import signal
import subprocess

import test_main
from compare_test import ORDEAL, REFUSED, ROOT, Case, names, row

BACKENDS = ["raft", "multipaxos", "crdt", "redlock", "redlock-unfenced"]
ROUNDS = ["partition halves", "kill", "clock jump-forward", "gray slow-sync", "pause"]


def verdicts(comparison: dict, name: str) -> list[str | None]:
    return [cell and cell["verdict"] for cell in row(comparison, "properties", name)["cells"]]


class Tour(Case):
    def tour(self, *words: str, code: int = 0) -> dict:
        return self.comparison("tour", "--seed", "1", *words, code=code)

    def check_trade_offs(self, *words: str) -> dict:
        tour = self.tour(*words)
        self.assertEqual([run["label"] for run in tour["runs"]], BACKENDS)
        self.assertEqual(names(tour), ROUNDS)
        self.assertEqual(len(re.findall(r"(?m)^  round \d", self.text)), len(BACKENDS) * len(ROUNDS))
        minority = row(tour, "minority", "partition halves")["cells"]
        self.assertTrue(all(cell["requests"] for cell in minority), self.text)
        self.assertEqual([cell["served"] > 0 for cell in minority], [False, False, True, False, False])
        self.assertEqual(verdicts(tour, "linearizable"), ["valid", "valid", "invalid", None, None])
        self.assertEqual(verdicts(tour, "causal-convergence"), ["valid", "valid", "valid", None, None])
        self.assertEqual(verdicts(tour, "lock-harm"), [None, None, None, "valid", "invalid"])
        self.assertTrue((self.folder / "store/latest/comparison.html").is_file())
        return tour


class Simulated(Tour):
    def test_trade_offs_are_those_of_the_stored_runs_and_of_the_readme(self) -> None:
        tour = self.check_trade_offs("--env", "sim", "--junit", "tour.xml")
        self.assertIn('failures="0" errors="0"', (self.folder / "tour.xml").read_text())
        shown = re.findall(r"(?m)^\|(.*\| yes \|.*)$", (ROOT / "README.md").read_text())
        self.assertGreater(len(shown), 3)
        for line in shown:
            self.assertIn(" ".join(line.replace("|", " ").split()), " ".join(self.text.split()))
        again = self.comparison("compare", *(run["folder"] for run in tour["runs"]))
        self.assertEqual(again["tables"], tour["tables"])

    def test_all_plans_have_the_same_rounds(self) -> None:
        rounds = [re.findall(r"\{round: (.*), target:", plan.read_text())
                  for plan in (ROOT / "plans/tour").iterdir()]
        self.assertEqual(len(rounds[0]), len(ROUNDS))
        self.assertEqual(rounds, [rounds[0]] * len(BACKENDS))

    def test_a_planted_bug_accuses_only_its_protocol(self) -> None:
        tour = self.tour("--env", "sim", "--plant", "R5", "crdt,raft", code=1)
        self.assertEqual(verdicts(tour, "guarantees"), ["valid", "invalid"])
        self.assertRegex(self.text, r"linearizable +\(no\) +no\n")

    def test_without_namespaces_it_simulates_unless_told_otherwise(self) -> None:
        restrict = ["setpriv", "--bounding-set=-sys_admin,-net_admin"]
        if os.geteuid() != 0 or subprocess.run([*restrict, "true"]).returncode != 0:
            self.skipTest("only root can drop the capabilities")
        self.program = [*restrict, ORDEAL]
        self.assertEqual(self.tour("crdt")["runs"][0]["environment"], "sim")
        self.assertIn("allows no namespaces", self.text)
        self.assertIn("CAP_SYS_ADMIN", self.ordeal("tour", "--env", "local", code=255).stderr)

    def test_mistakes_are_refused_before_any_run(self) -> None:
        for words, says in ((["raft", "crtd"], "allowed: raft, multipaxos, crdt, redlock"),
                            (["raft", "raft"], "named twice"), (["--image", "x"], "need --env k8s"),
                            (["crdt", "--plant", "R5"], "not a planted bug of crdt"),
                            (["--env", "ssh"], "allowed: local, docker, k8s, sim")):
            with self.subTest(words):
                self.assertIn(says, self.ordeal("tour", *words, code=REFUSED).stderr)
        self.assertFalse((self.folder / "store").exists())


class MissingFaults(Tour):
    def test_a_fault_that_cannot_be_injected_is_shown_as_not_available(self) -> None:
        programs = self.folder / "bin"
        programs.mkdir()
        for name in "ordeal", "ordeal-node", "ordeal-agent", "ordeal-supervisor":  # without the shim
            shutil.copy(ORDEAL.with_name(name), programs)
        (self.folder / "share").symlink_to(ORDEAL.parents[1] / "share")
        self.program = [programs / "ordeal"]
        self.assertIn("clock jump-forward", self.tour("crdt", "--env", "local")["unavailable"])
        self.assertRegex(self.text, r"clock jump-forward +n/a")
        self.assertRegex(self.ordeal("check", "store/latest").stdout, r"(?m)^2 +kill n\d .* passed$")


class Local(Tour):
    def test_trade_offs(self) -> None:
        self.check_trade_offs("--env", "local")

    def test_planted_bug(self) -> None:
        self.tour("crdt", "--env", "local", "--plant", "C7", code=1)

    def test_an_interrupted_tour_does_not_pass(self) -> None:
        with subprocess.Popen([ORDEAL, "tour", "--env", "local"], cwd=self.folder, text=True,
                              stdout=subprocess.PIPE) as tour:
            next(line for line in tour.stdout if line.startswith("  report:"))
            tour.send_signal(signal.SIGINT)
            self.assertNotIn("verdict: valid", tour.stdout.read())
        self.assertEqual(tour.returncode, 2)


class Docker(Tour):
    def test_trade_offs(self) -> None:
        self.check_trade_offs("--env", "docker")


if __name__ == "__main__":
    test_main.main()
