"""Every stored export still shows its failure, and the shrunk run behind it gives the same export."""
import json
import shutil

import test_main
from release import STORED, OnCopy, read_json, violations

RUN = "store/forgetful/latest"


class Exports(OnCopy):
    def releases(self):
        """Makes each release that has an export the working folder in turn."""
        for export in self.each("**/exported", 2):
            self.folder = self.top / export.parent
            yield str(export.parent)

    def test_its_plan_still_fails_without_the_original_system(self):
        for release in self.releases():
            with self.subTest(release):
                shutil.rmtree(self.folder / "notebook")
                finished = self.ordeal("run", "--plan", "exported/plan.yaml", "--json", exit_code=1)
                (result,) = json.loads(finished.stdout)["results"]
                self.assertEqual(violations(result["details"]),
                                 violations(read_json(STORED / release / RUN / "verdict.json")))

    def test_a_new_export_has_the_same_files_rate_and_requests(self):
        for release in self.releases():
            with self.subTest(release):
                self.ordeal("export", RUN, "--system", "notebook", "-o", "new")
                old, new = self.folder / "exported", self.folder / "new"
                for file in old.rglob("*"):
                    self.assertTrue((new / file.relative_to(old)).exists(), file)
                requests = [line for line in (old / "issue.md").read_text().splitlines() if "| nc -N" in line]
                self.assertTrue(requests)
                for text in "2 of 2", *requests:
                    self.assertIn(text, (new / "issue.md").read_text())

    def test_a_finished_shrink_needs_no_new_run(self):
        for release in self.releases():
            with self.subTest(release):
                self.ordeal("shrink", RUN, "--runs", "2")
                old, new = (root / release / RUN / "shrunk" for root in (STORED, self.top))
                self.assertEqual(len(list(new.glob("runs/*"))), len(list(old.glob("runs/*"))))
                self.assert_values_kept(read_json(old / "result.json"), read_json(new / "result.json"))


if __name__ == "__main__":
    test_main.main()
