"""Stored shards and the stored results of experiments and claims keep their findings."""
import json

import test_main
from release import BAD_ARGUMENTS, STORED, OnCopy, plain_values, read_json

RELEASE = STORED / "0.3"
BUILD = "0.1.0 8772543b"


class Shards(OnCopy):
    release = "0.3"

    def test_they_are_merged_with_the_same_findings(self):
        for kind in (path.name for path in self.each("0.3/shards/*", 4)):
            with self.subTest(kind):
                shards = [f"shards/{kind}"] if kind == "killed" else [f"shards/{kind}/{n}" for n in (1, 2)]
                finished = self.report("merge", *shards, "--store", "merged")
                # A merge checks nothing again, so it quotes the stored sentences.
                self.assert_output(RELEASE / f"expected/merge-{kind}", finished, worded=lambda stored: stored)
                self.assertIn(f"written by Ordeal {BUILD}", finished.stderr)

    def test_the_failure_in_old_shards_keeps_its_run_and_is_not_shrunk(self):
        merge = "merge", "shards/sim/1", "shards/sim/2", "--store", "merged"
        report = json.loads(self.ordeal(*merge, "--json", exit_code=1).stdout)["results"][-1]["report"]
        stored = [page.read_text() for page in RELEASE.glob("shards/sim/*/latest/report.html")]
        self.assertIn((self.folder / report).read_text(), stored)
        self.ordeal(*merge, "--shrink", "small.yaml", exit_code=BAD_ARGUMENTS)


class Experiments(OnCopy):
    release = "0.3"

    def stored_folder(self, name):
        folder, = (RELEASE / "store/experiments" / name).iterdir()
        return folder.relative_to(RELEASE)

    def test_results_of_another_build_are_decided_again_from_their_runs(self):
        """own-claims/far-node.yaml is the experiment inputs/far-node.yaml, worded as a claim."""
        folders = [self.stored_folder(name) for name in ("far-node", "seats-are-kept")]
        for folder in folders:
            (self.folder / folder / "result.json").unlink()
            (self.folder / folder / "report.html").unlink()
        report = "claims", "report", "--folder", "own-claims"
        self.assertIn("add --other-builds", self.ordeal(*report, exit_code=BAD_ARGUMENTS).stderr)
        self.ordeal(*report, "--other-builds")
        index = (self.folder / "store/experiments/index.html").read_text()
        for folder in folders:
            with self.subTest(folder):
                old, new = (read_json(root / folder / "result.json") for root in (RELEASE, self.folder))
                figures = {path: one for path, one in plain_values(old).items()
                           if path.startswith(".environments.") and ".findings." not in path}
                self.assert_values_kept(figures, plain_values(new))
                self.assertTrue("</span>Yes</p>" in (self.folder / folder / "report.html").read_text())
                self.assertIn(f"{folder.parent.name}/{folder.name}/report.html", index)

    def test_an_experiment_of_another_build_is_judged_on_request(self):
        folder = self.stored_folder("far-node")
        judge = "experiment", "inputs/far-node.yaml", "--env", "sim", "--judge", "--json"
        self.assertIn("add --other-builds", self.ordeal(*judge[:-1], exit_code=2).stdout)
        result = json.loads(self.ordeal(*judge, "--other-builds").stdout)["results"][0]
        self.assertEqual((result["verdict"], result["report"]), ("supported", f"{folder}/report.html"))

    def test_a_new_run_keeps_the_old_results_and_names_them(self):
        folder = self.stored_folder("far-node")
        finished = self.ordeal("experiment", "inputs/far-node.yaml", "--jobs", "1", "--json")
        report = json.loads(finished.stdout)["results"][0]["report"]
        self.assertTrue(folder.name in report + (self.folder / report).read_text())
        for file in (RELEASE / folder).rglob("*.*"):
            self.assertEqual((self.folder / file.relative_to(RELEASE)).read_text(), file.read_text())


class Claims(OnCopy):
    release = "0.4"

    def test_published_results_still_count(self):
        listed = self.ordeal("claims", "list", "--folder", "claims").stdout
        answer = "(Yes|No|It depends).* This agrees with the episode"
        for result in self.each("0.4/claims/published/*.json", 2):
            self.assertRegex(listed, rf"{result.stem}: .*\n    {answer}")


if __name__ == "__main__":
    test_main.main()
