"""The fault `members` against a real Raft store, which has three mistakes that an option switches on."""

import json
import pathlib
import shutil

import test_main
from folders_test import FolderTest

QUORATE = pathlib.Path(__file__).resolve().parent / "quorate"


def change(shape, target, at, **keys):
    return {"at": at, "for": "100ms", "fault": "members", "shape": shape, "target": target, **keys}


def isolate(target, length, **keys):
    return {"at": "0s", "for": length, "fault": "partition", "shape": "isolate-one", "target": target, **keys}


SCRIPTS = {
    # The cluster grows from n1, so that the script knows the leader and its followers by name.
    "hasty-removal": {"nodes": 3, "spares": 2, "time_limit": "60s", "faults": {"events": [
        change("add", "n2,n3", "0s", round=1),
        isolate("n1", "3s", round=2), change("remove", "n2,n3", "100ms", round=2)]}},
    "early-retirement": {"nodes": 2, "time_limit": "60s", "faults": {"events": [
        isolate("leader", "1500ms", round=1), change("remove", "leader", "100ms", round=1)]}},
    "lingering-leader": {"nodes": 3, "time_limit": "4s", "faults": {"events": [
        change("remove", "leader", "0s")]}},
}
SEEDS_MAX = 10


class QuorateTest(FolderTest):
    def setUp(self):
        super().setUp()
        shutil.copytree(QUORATE, self.folder)

    def start_script(self, name, bug, recovery="15s"):
        plan = {"version": 1, "seed": 1, "workload": {"name": "register", "keys": 3}, **SCRIPTS[name],
                "load": {"concurrency": 10, "rate": 50}, "client": {"operation_timeout": "500ms"},
                "expect": {"operations": 1, "recovery": recovery}}
        (self.top / "plan.yaml").write_text(json.dumps(plan))
        return self.start_run("--set", f"bug={bug}", "--stop-at-violation")


class Short(QuorateTest):
    def test_an_isolated_leader_that_removes_the_others_splits_the_brain(self):
        self.finish(self.start_script("hasty-removal", "hasty-removal"), 1, "linearizable: invalid")

    def test_a_leader_that_retires_before_the_commit_leaves_nobody_to_elect(self):
        # The change never ends, and Ordeal waits this long for it.
        self.write("system.yaml", (QUORATE / "system.yaml").read_text() + "start_timeout: 3s\n")
        self.finish(self.start_script("early-retirement", "early-retirement", recovery="2s"), 1,
                    "unknown outcome: remove", "availability: invalid")

    def test_a_removed_leader_that_answers_reads_is_stale(self):
        self.finish(self.start_script("lingering-leader", "lingering-leader"), 1, "Stale read")


class Long(QuorateTest):
    def run_random(self, bug, seed):
        process = self.start("run", "--system", self.folder.name, "--set", f"bug={bug}", "--rate", "50",
                             "--nemesis", "members,partition,kill", "--time-limit", "120",
                             "--seed", str(seed), "--stop-at-violation")
        output = process.communicate(timeout=400)[0]
        self.assertIn(process.returncode, (0, 1), output)
        return output

    def test_random_faults_find_each_mistake(self):
        for bug in SCRIPTS:
            with self.subTest(bug):
                outputs = (self.run_random(bug, seed) for seed in range(1, SEEDS_MAX + 1))
                self.assertTrue(any("verdict: invalid" in output for output in outputs))

    def test_the_correct_store_survives_random_faults(self):
        self.assertIn("verdict: valid", self.run_random("none", seed=1))

    def test_the_correct_store_survives_each_script(self):
        for name in SCRIPTS:
            with self.subTest(name):
                self.finish(self.start_script(name, "none"), 0)


if __name__ == "__main__":
    test_main.main()
