"""The programs in claims/programs. ORDEAL names the program."""
import os
import re
import shlex
import subprocess
import tempfile
import unittest
from pathlib import Path

import test_main

ORDEAL = os.environ["ORDEAL"]
CLAIMS = Path(__file__).resolve().parents[3] / "claims"


class Programs(unittest.TestCase):
    def ordeal(self, expected, *arguments):
        with tempfile.TemporaryDirectory() as store:
            done = subprocess.run([ORDEAL, *arguments, "--store", store], cwd=CLAIMS / "programs", text=True,
                                  capture_output=True, env={**os.environ, "PYTHONDONTWRITEBYTECODE": "1"})
        self.assertEqual(done.returncode, expected, done.stdout + done.stderr)

    def test_the_examples_get_the_verdicts_that_their_page_shows(self):
        page = (CLAIMS / "programs/README.md").read_text()
        commands = re.findall(r"^ordeal (.*)# (valid|invalid)$", page, re.M)
        self.assertEqual(len(commands), 4)
        for command, verdict in commands:
            with self.subTest(command):
                self.ordeal(int(verdict == "invalid"), *shlex.split(command))

    def test_each_claim_and_its_rival_get_their_expected_verdicts(self):
        names = [file.stem for file in CLAIMS.glob("*.yaml") if "bin: programs/" in file.read_text()]
        self.assertGreaterEqual(len(names), 10)
        self.ordeal(0, "claims", "run", *names)
        self.ordeal(0, "claims", "run", *names, "--rival")


if __name__ == "__main__":
    test_main.main()
