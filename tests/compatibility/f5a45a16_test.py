"""The runs, schedules, nodes and models of commit f5a45a16 keep their verdicts."""
import json
import shlex

import test_main
from release import RELEASE_F5A45A16, read_json, rows
from results_test import Compared


def violations(verdict):
    return [(one["checker"], one["anomaly"]) for one in verdict["findings"] if one["verdict"] == "invalid"]


class Stored(Compared):
    release = RELEASE_F5A45A16

    def test_runs_schedules_and_models_give_the_same_findings(self):
        commands = rows("outputs.txt", self.release)
        self.assertEqual(len(commands), 7)
        for name, *words in commands:
            with self.subTest(name):
                command = shlex.split(" ".join(words))
                finished = self.ordeal(*command, "--json", "--junit", f"{name}.xml", exit_code=None)
                self.assert_output(name, finished)

    def test_a_schedule_with_every_step_keeps_its_trace(self):
        finished = self.ordeal("sim", "--bin", "counter", "--plan", "counter/every-step.yaml", "--no-store")
        self.assertIn("trace cce91d181ba0816f", finished.stdout)

    def test_every_run_is_served(self):
        store, url = self.release / "store", self.serve("store")
        runs = [run.relative_to(store) for run in store.glob("*/2*")]
        self.assertEqual(len(runs), 6)
        for run in runs:
            with self.subTest(run):
                self.assert_served(url, store, run)

    def assert_still_invalid(self, name, *flags):
        run = self.folder / "store" / name / "latest"
        (result,) = json.loads(self.ordeal("check", run, *flags, "--json", exit_code=1).stdout)["results"]
        self.assertEqual(violations(result["details"]), violations(read_json(run / "verdict.json")))

    def test_a_run_that_did_not_drain_stays_invalid(self):
        self.assert_still_invalid("not-drained")

    def test_an_application_that_did_not_recover_stays_invalid(self):
        for name in "unhealthy", "looping":
            for flags in (), ("--system", "kiosk"):
                with self.subTest(name, flags=flags):
                    self.assert_still_invalid(name, *flags)


if __name__ == "__main__":
    test_main.main()
