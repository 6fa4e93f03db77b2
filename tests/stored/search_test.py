"""Every stored search continues with the same findings."""
import json
import subprocess

import test_main
from release import ENVIRONMENT, ORDEAL, OnCopy, read_json

COMMAND = "search", "--system", "notebook", "--rate", "20", "--seed", "1", "--store", "searched"
# This release stored version 1 of the records.
FIRST = "0.4"


class Searches(OnCopy):
    def resume(self):
        """The search reads its folder, and has no time for a trial, whose crash could rename a problem."""
        finished = subprocess.run(
            [ORDEAL, *COMMAND, "--for", "0.000000001", "--json", "--junit", "junit.xml"], cwd=self.folder,
            env=ENVIRONMENT, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=200)
        self.assertIn("continuing: ", finished.stderr)
        return finished

    def assert_continues(self, release, reworded=()):
        self.folder = self.top / release
        (search,) = self.folder.glob("searched/search/notebook/*")
        failed = "kept" / (search / "kept/latest").readlink()
        (search / "report.html").unlink()
        finished = self.resume()
        self.assert_output(self.folder / "expected/search", finished, reworded=reworded)
        # The kept run of version 1 is a shrunk one, which the page replaces when it has shrunk again.
        shown = 'id="problem-1"' if release == FIRST else f"{failed}/report.html"
        self.assertTrue(shown in (search / "report.html").read_text())
        self.assertTrue((search / failed / "saved-data/n1/log").exists())
        return finished.stdout

    def test_the_same_command_continues_with_the_same_findings(self):
        for release in (str(store.parent) for store in self.each("**/searched", 4)):
            if release != FIRST:
                old = read_json(self.top / release / "expected/search.json")["results"]
                # A title no longer tells several faults, but it still ends with the same result.
                long = [i for i, result in enumerate(old) if ", and " in result["summary"]]
                with self.subTest(release):
                    new = json.loads(self.assert_continues(release, [f".results.{i}.summary" for i in long]))
                    for i in long:
                        result = old[i]["summary"].split(",")[-1]
                        self.assertTrue(new["results"][i]["summary"].endswith(result))

    def test_a_search_of_version_1_continues_with_the_same_findings(self):
        # "Leads to" now needs a control run, and the summary counts trials. The failures are shrunk again,
        # so their repeats are counted anew.
        changed = (".results.0.summary", ".results.1.summary", ".results.0.details.failed")
        out = self.assert_continues(FIRST, reworded=changed)
        self.assertRegex(out, r"Killing a node just before it writes log .* to a lost write")

    def test_the_plan_of_a_problem_at_a_file_call_still_fails(self):
        (plan,) = self.each(f"{FIRST}/searched/**/problems/1.yaml", 1)
        finished = self.ordeal("run", "--plan", plan, exit_code=None)
        if "seccomp user notification" in finished.stdout + finished.stderr:
            self.skipTest("this kernel cannot hold file calls")
        self.assertEqual(finished.returncode, 1, finished.stdout + finished.stderr)
        self.assertIn("Lost write", finished.stdout)


if __name__ == "__main__":
    test_main.main()
