"""The commands, rounds, planned changes, exports and guest runs of commit ba5029ff keep working."""
import json
import shutil
import subprocess
from xml.etree import ElementTree

import test_main
from release import ORDEAL, RELEASE_0_5, RELEASE_BA5029FF, read_json, rows
from results_test import BAD_ARGUMENTS, Compared, plain_values


def round_cases(file):
    return [(case.get("classname"), case.get("name"), [child.tag for child in case])
            for case in ElementTree.parse(file).iter("testcase") if case.get("classname").endswith(".rounds")]


def round_values(output):
    """All but the reasons, which may be reworded."""
    values = plain_values(output["results"][0]["details"]["rounds"])
    return {path: one for path, one in values.items() if not path.endswith(".why")}


def anomalies(output):
    findings = output["results"][0]["details"]["findings"]
    return {one["anomaly"] for one in findings if one["verdict"] == "invalid"}


class Reported(Compared):
    release = RELEASE_BA5029FF

    def report(self, name, *command, same_findings=True):
        """Returns the old and the new JSON output."""
        finished = self.ordeal(*command, "--json", "--junit", f"{name}.xml", exit_code=None)
        self.assert_output(name, finished, same_findings)
        cases = round_cases(self.release / "outputs" / f"{name}.xml")
        self.assertTrue(cases)
        self.assertEqual(round_cases(self.folder / f"{name}.xml"), cases)
        return read_json(self.release / "outputs" / f"{name}.json"), json.loads(finished.stdout)


class Stored(Reported):
    def test_runs_give_the_same_findings_and_rounds(self):
        commands = rows("outputs.txt", self.release)
        self.assertEqual(len(commands), 4)
        for name, *command in commands:
            with self.subTest(name):
                old, new = self.report(name, *command)
                self.assert_values_kept(round_values(old), round_values(new))

    def test_every_run_is_served(self):
        store = self.folder / "store"
        shutil.rmtree(store / "forgetful/latest/shrunk")  # It has hidden files, which are not served.
        runs, url = [run.relative_to(store) for run in store.glob("*/2*")], self.serve("store")
        self.assertEqual(len(runs), 4)
        for run in runs:
            with self.subTest(run):
                self.assert_served(url, store, run)


class Commands(Reported):
    def setUp(self):
        if not shutil.which("curl"):
            self.skipTest("curl is not installed")
        super().setUp()

    def test_lost_writes_and_a_broken_assertion_fail_the_same_round(self):
        old, new = self.report("run", "run", "--system", "till", "--set", "mode=forgetful", "--seed", "1",
                               "--plan", "inputs/rounds.yaml", "--name", "lost-sales", same_findings=False)
        self.assertEqual(anomalies(new), anomalies(old))

    def test_the_suite_passes(self):
        self.ordeal("run", "--system", "till", "--workload", "test", "--plan", "inputs/kill.yaml")


class PlannedChanges(Reported):
    def refusal(self, plan):
        """Ordeal looks for the kubeconfig after it has checked the plan against the manifests."""
        return self.ordeal("run", "--plan", f"release/plans/{plan}.yaml", "--dry-run", "--image", "ordeal",
                           "--kubeconfig", "absent-file", exit_code=BAD_ARGUMENTS).stderr

    def test_the_plans_lack_only_a_cluster(self):
        for plan in "changes", "random":
            self.assertIn("absent-file", self.refusal(plan))

    def test_a_wrong_plan_is_refused_before_that(self):
        plan = self.folder / "release/plans/changes.yaml"
        plan.write_text(plan.read_text().replace("rollout, target: web", "rollout, target: nobody"))
        self.assertIn("'nobody'", self.refusal("changes"))


class Export(Reported):
    def test_its_plan_still_fails_without_the_original_system(self):
        shutil.rmtree(self.folder / "notebook")
        finished = self.ordeal("run", "--plan", "exported/plan.yaml", "--json", exit_code=1)
        self.assertEqual(anomalies(json.loads(finished.stdout)), {"lost"})

    def test_a_new_export_has_the_same_files_rate_and_requests(self):
        self.ordeal("export", "store/forgetful/latest", "--system", "notebook", "-o", "new")
        old, new = self.folder / "exported", self.folder / "new"
        for file in old.rglob("*"):
            self.assertTrue((new / file.relative_to(old)).exists(), file)
        requests = [line for line in (old / "issue.md").read_text().splitlines() if "| nc -N" in line]
        self.assertTrue(requests)
        for text in "2 of 2", *requests:
            self.assertIn(text, (new / "issue.md").read_text())

    def test_a_finished_shrink_needs_no_new_run(self):
        self.ordeal("shrink", "store/forgetful/latest", "--runs", "2")
        old, new = (root / "store/forgetful/latest/shrunk" for root in (self.release, self.folder))
        self.assertEqual(len(list(new.glob("runs/*"))), len(list(old.glob("runs/*"))))
        self.assert_values_kept(read_json(old / "result.json"), read_json(new / "result.json"))


class ExportOf05(Export):
    release = RELEASE_0_5


class Guest(Reported):
    def replay(self):
        """The image is too large to keep. With another QEMU, a replay ends after it has read the run."""
        qemu = self.folder / "qemu-system-x86_64"
        qemu.write_text("#!/bin/sh\necho another build\n")
        qemu.chmod(0o755)
        return subprocess.run([ORDEAL, "replay", "store/guest/latest"], cwd=self.folder, timeout=200,
                              env={"PATH": str(self.folder), "HOME": str(self.folder)},
                              stdin=subprocess.DEVNULL, capture_output=True, text=True)

    def test_the_recording_is_accepted(self):
        finished = self.replay()
        self.assertEqual(finished.returncode, 255, finished.stderr)
        recorded = read_json(self.release / "store/guest/latest/vm.json")["qemu"]
        self.assertIn(recorded, " ".join(finished.stderr.split()))

    def test_a_changed_system_is_refused_before_that(self):
        (self.folder / "store/guest/latest/system/wire.py").write_text("")
        finished = self.replay()
        self.assertEqual(finished.returncode, BAD_ARGUMENTS, finished.stderr)
        self.assertIn("wire.py", finished.stderr)


if __name__ == "__main__":
    test_main.main()
