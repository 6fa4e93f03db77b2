"""The folder of a search that a release made can be continued and served, and its problem can be repeated."""
import shutil
import signal
import subprocess

import test_main
from release import ENVIRONMENT, ORDEAL, RELEASE_0_4, RELEASE_0_5, RELEASE_BA5029FF, RELEASE_F5A45A16
from results_test import Compared

COMMAND = "search", "--system", "notebook", "--rate", "20", "--seed", "1", "--store", "searched"


class Searched(Compared):
    def setUp(self):
        super().setUp()
        (self.search,) = self.folder.glob("searched/search/notebook/*")
        self.kept = self.search / "kept"
        self.failed = (self.kept / "latest").readlink()

    def assert_continues(self, reworded=()):
        (self.search / "report.html").unlink()
        process = self.enterContext(subprocess.Popen(
            [ORDEAL, *COMMAND, "--json", "--junit", "search.xml"], cwd=self.folder, env=ENVIRONMENT,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True))
        self.addCleanup(process.terminate)
        said = ""
        for line in process.stderr:
            said += line
            if line.startswith("page: "):
                process.send_signal(signal.SIGINT)
                break
        out, rest = process.communicate(timeout=200)
        self.assertIn("continuing: ", said)
        finished = subprocess.CompletedProcess(COMMAND, process.returncode, out, said + rest)
        self.assert_output("search", finished, reworded=reworded)
        self.assertTrue(f"kept/{self.failed}/report.html" in (self.search / "report.html").read_text())
        self.assertTrue((self.kept / self.failed / "saved-data/n1/log").exists())
        return out


class SearchWithTrials(Searched):
    release = RELEASE_F5A45A16
    plan_count = 4

    def test_the_same_command_continues_with_the_same_findings(self):
        self.assert_continues()

    def test_the_plans_of_its_problems_are_accepted(self):
        plans = list(self.search.glob("problems/*.yaml"))
        self.assertEqual(len(plans), self.plan_count)
        for plan in plans:
            finished = self.ordeal("run", "--plan", plan, "--dry-run", exit_code=None)
            if finished.returncode != 0 and "cannot be done here" in finished.stderr:
                self.skipTest(finished.stderr)
            self.assertEqual(finished.returncode, 0, finished.stdout + finished.stderr)


class SearchOfBa5029ff(SearchWithTrials):
    release = RELEASE_BA5029FF
    plan_count = 1


class SearchOf05(SearchWithTrials):
    release = RELEASE_0_5
    plan_count = 2


class Search(Searched):
    release = RELEASE_0_4

    def test_the_same_command_continues_with_the_same_findings(self):
        # "Leads to" now needs a control run, and the summary counts trials.
        out = self.assert_continues(reworded=(".results.0.summary", ".results.1.summary"))
        self.assertRegex(out, r"Killing a node just before it writes log .* to a lost write")

    def test_the_plan_of_its_problem_still_fails(self):
        finished = self.ordeal("run", "--plan", self.search / "problems/1.yaml", exit_code=None)
        if "seccomp user notification" in finished.stdout + finished.stderr:
            self.skipTest("this kernel cannot hold file calls")
        self.assertEqual(finished.returncode, 1, finished.stdout + finished.stderr)
        self.assertIn("Lost write", finished.stdout)

    def test_its_failed_run_is_served(self):
        shutil.rmtree(self.kept / self.failed / "saved-data")  # The server does not list it.
        self.assert_served(self.serve(self.kept), self.kept, self.failed)


if __name__ == "__main__":
    test_main.main()
