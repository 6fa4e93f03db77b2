"""The outputs for --json and --junit keep their fields, and give the same findings for stored runs."""
import json
import pathlib
import shlex
import shutil
from xml.etree import ElementTree

import test_main
from release import OnCopy, plain_values, read_json, rows, violations

HERE = pathlib.Path(__file__).resolve().parent
EXAMPLES = HERE.parents[2] / "docs/examples"


def round_outcomes(file):
    return sorted((case.get("classname"), [child.tag for child in case])
                  for case in ElementTree.parse(file).iter("testcase")
                  if case.get("classname").endswith(".rounds"))


def round_values(details):
    """Leaves out the reasons, which may be reworded."""
    return {path: one for path, one in plain_values(details["rounds"]).items() if not path.endswith(".why")}


class Outputs(OnCopy):
    def commands(self, kind, count):
        chosen = [row[1:] for row in rows(HERE / "outputs.txt") if row[0] == kind]
        self.assertEqual(len(chosen), count)
        return chosen

    def compare(self, release, name, words, same_findings):
        """Returns the details of the expected result and of the new one."""
        self.folder = self.top / release
        shutil.copytree(HERE / "inputs", self.folder / "inputs", dirs_exist_ok=True)
        shutil.copytree(EXAMPLES / "maelstrom", self.folder / "maelstrom", dirs_exist_ok=True)
        shutil.copytree(EXAMPLES / "models", self.folder / "model", dirs_exist_ok=True)
        expected = HERE / "outputs" / name
        finished = self.report(*shlex.split(" ".join(words)))
        self.assert_output(expected, finished, same_findings)
        if outcomes := round_outcomes(expected.with_suffix(".xml")):
            self.assertEqual(round_outcomes(self.folder / "junit.xml"), outcomes)
        return [output["results"][0].get("details") or {}
                for output in (read_json(expected.with_suffix(".json")), json.loads(finished.stdout))]

    def test_stored_runs_are_checked_with_the_same_findings_and_rounds(self):
        for release, name, *words in self.commands("stored", 20):
            with self.subTest(name):
                old, new = self.compare(release, name, words, same_findings=True)
                if old.get("rounds"):
                    self.assert_values_kept(round_values(old), round_values(new))

    def test_new_runs_have_the_same_fields(self):
        for release, name, *words in self.commands("new", 6):
            with self.subTest(name):
                self.compare(release, name, words, same_findings=False)

    def test_lost_writes_and_a_broken_assertion_fail_the_same_round(self):
        if not shutil.which("curl"):
            self.skipTest("curl is not installed")
        [(release, name, *words)] = self.commands("rounds", 1)
        old, new = self.compare(release, name, words, same_findings=False)
        self.assertEqual(violations(new), violations(old))


if __name__ == "__main__":
    test_main.main()
