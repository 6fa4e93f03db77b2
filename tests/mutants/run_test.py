"""Tests the runner of mutants on a project whose only source is a script."""

import re
import runpy
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import test_main

RUN = Path(__file__).resolve().with_name("run")
BUILD = 'ordeal_set_edited() { :; }\nordeal_build() { install -D sum.sh "build/dev/tests/$2"; }\n'


class Mutants(unittest.TestCase):
    def exit_code(self, condition, *words):
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        files = {"cmake/packages.sh": BUILD, "sum.sh": f"#!/bin/sh\n[ {condition} ]",
                 "tests/mutants/mutants.txt": "= minus\nfile sum.sh\ntest sum_test\n- 2 + 1\n+ 2 - 1\n"}
        for name, text in files.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(text)
        subprocess.run(["git", "init", "-q", root], check=True)
        program = shutil.copy(RUN, root / "tests/mutants")
        done = subprocess.run([sys.executable, program, root / "build", *words], capture_output=True)
        return done.returncode

    def test_a_mutant_is_caught_or_survives(self):
        self.assertEqual([self.exit_code("$((2 + 1)) = 3"), self.exit_code("$((2 + 1)) != 0")], [0, 1])

    def test_a_test_that_fails_anyway_catches_nothing(self):
        self.assertEqual(self.exit_code("$((2 + 1)) = 4"), 2)

    def test_a_mutant_that_was_not_applied_proves_nothing(self):
        self.assertEqual([self.exit_code("3 = 3"), self.exit_code("$((2 + 1)) = 3", "times")], [2, 2])

    def test_each_real_mutant_fits_its_source(self):
        mutants = runpy.run_path(str(RUN))["read_mutants"]()
        self.assertTrue(mutants)
        for each in mutants:
            source = (RUN.parents[2] / each.file).read_text()
            self.assertEqual(len(re.findall(each.pattern(), source)), 1, each.name)


if __name__ == "__main__":
    test_main.main()
