"""The races, the control, the tour, the plans and the systems of commit 8e21304e open whole."""
import json

import test_main
from release import RELEASE_0_5, read_json
from results_test import BAD_ARGUMENTS, Compared


class Stored(Compared):
    release = RELEASE_0_5

    def check(self, run, *flags):
        """Returns the stored verdict and the new one."""
        old = read_json(self.folder / run / "verdict.json")
        finished = self.ordeal("check", run, *flags, "--json", exit_code=old["exit_code"])
        return old, json.loads(finished.stdout)["results"][0]["details"]

    def test_every_run_keeps_its_verdict_findings_and_rounds(self):
        runs = [file.parent for file in self.folder.rglob("verdict.json")]
        self.assertEqual(len(runs), 10)
        for run in runs:
            with self.subTest(str(run.relative_to(self.folder))):
                old, new = self.check(run)
                for member in "verdict", "without_known", "findings", "rounds", "operations", "faults":
                    self.assertEqual(new.get(member), old.get(member), member)

    def test_every_run_is_served(self):
        store, url = self.folder / "store", self.serve("store")
        for name in "known", "redlock", "redlock-unfenced", "wallet":
            with self.subTest(name):
                self.assert_served(url, store, name / (store / name / "latest").readlink())

    def test_a_known_symptom_and_its_control_are_kept(self):
        _, new = self.check("store/known/latest")
        self.assertEqual((new["verdict"], new["without_known"], new["exit_code"]), ("invalid", "valid", 0))
        self.assertIn(("control", "valid"), [(one["checker"], one["verdict"]) for one in new["findings"]])

    def test_a_new_report_draws_the_race(self):
        self.check("store/wallet/latest", "--report", "new.html")
        self.assertRegex((self.folder / "new.html").read_text(), "Held:.*INSERT INTO users.*Released:")

    def test_the_runs_of_the_tour_compare_as_they_did(self):
        old = read_json(self.folder / "outputs/tour.json")["results"][-1]["details"]
        finished = self.ordeal("compare", *(run["folder"] for run in old["runs"]), "--json")
        new = json.loads(finished.stdout)["results"][-1]["details"]
        self.assertEqual((new["runs"], new["tables"]), (old["runs"], old["tables"]))

    def test_the_plan_and_the_system_with_every_key_are_accepted(self):
        self.ordeal("run", "--plan", "plans/every-key.yaml", "--dry-run")
        self.ordeal("run", "--system", "every-key", "--dry-run")

    def test_the_plans_of_the_application_lack_only_a_cluster(self):
        for plan in "every-application-key", "every-race-key":
            finished = self.ordeal("run", "--plan", f"plans/{plan}.yaml", "--dry-run", "--image", "ordeal",
                                   "--kubeconfig", "absent-file", exit_code=BAD_ARGUMENTS)
            self.assertIn("absent-file", finished.stderr)


if __name__ == "__main__":
    test_main.main()
