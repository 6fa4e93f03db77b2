"""Tests that a skip is never a pass, from a Python test through the real ctest, and how cases are divided."""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import test_main

HERE = Path(__file__).resolve().parent
SAMPLE = """import os, unittest, test_main
def setUpModule():
    if "NO_KERNEL" in os.environ: raise unittest.SkipTest("no kernel")
class A(unittest.TestCase):
    def test_fails(self): self.fail()
    def test_passes(self): print(os.environ.get("SAYS"), flush=True)
    def test_skips(self): self.skipTest("no root")
test_main.main(threads=int(os.environ.get("THREADS", 1)))
"""


class Skips(unittest.TestCase):
    def ctest(self, arguments="", **variables):
        """The exit code, and the skips that are listed."""
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "sample.py").write_text(SAMPLE)
        (folder / "CTestTestfile.cmake").write_text(
            f'add_test(s "{sys.executable}" -B sample.py {arguments})'
            "\nset_tests_properties(s PROPERTIES SKIP_RETURN_CODE 77)")
        done = subprocess.run([HERE / "run_ctest", folder], text=True, capture_output=True,
                              env={**os.environ, "PYTHONPATH": str(HERE), **variables})
        return done.returncode, [line.removeprefix("skipped: s: ") for line in done.stdout.splitlines()
                                 if line.startswith("skipped: s: ")]

    def test_a_test_in_which_nothing_ran_is_skipped(self):
        self.assertEqual(self.ctest(NO_KERNEL="1"), (77, ["setUpModule (__main__): no kernel"]))
        self.assertEqual(self.ctest("-k absent"), (77, ["the arguments select no case"]))

    def test_a_skip_is_listed_and_hides_no_failure(self):
        for threads in "1", "2":
            for arguments, code in ("-k skips", 77), ("-k skips -k passes", 0), ("-k skips -k fails", 1):
                self.assertEqual(self.ctest(arguments, THREADS=threads), (code, ["A.test_skips: no root"]))

    def test_a_case_may_skip_a_part_of_itself(self):
        self.assertEqual(self.ctest("-k passes", SAYS="skipped: LMDB"), (0, ["LMDB"]))

    def test_each_case_is_in_one_shard(self):
        self.assertEqual([self.ctest(ORDEAL_TEST_SHARD=f"{shard}/3")[0] for shard in (1, 2, 3)], [1, 0, 77])

    def test_each_turn_takes_the_next_tenth(self):
        for turn, expected in (0, "1..40 40"), (9, "361..400 40"), (11, "41..80 40"):
            said = subprocess.check_output([HERE / "tenth", "400", "echo", "{first}..{last}", "{count}"],
                                           env={**os.environ, "ORDEAL_TURN": str(turn)}, text=True)
            self.assertEqual(said.splitlines()[-1], expected)

    def test_every_python_test_uses_the_shared_main(self):
        files = [file for top in ("tests", "bench") for file in (HERE.parents[1] / top).rglob("*.py")]
        self.assertIn(Path(__file__).resolve(), files)
        self.assertEqual([file for file in files if b"unittest" + b".main(" in file.read_bytes()], [])


if __name__ == "__main__":
    test_main.main()
