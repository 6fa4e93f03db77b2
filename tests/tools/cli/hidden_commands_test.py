"""Manifests and system files name some commands that the help does not list. ORDEAL names the program."""
import os
import subprocess
import tempfile
import unittest

import test_main

ORDEAL = os.path.abspath(os.environ["ORDEAL"])
BAD_ARGUMENTS = 254


class HiddenCommands(unittest.TestCase):
    def refusal(self, *arguments):
        with tempfile.TemporaryDirectory() as folder:
            finished = subprocess.run([ORDEAL, *arguments], cwd=folder, stdin=subprocess.DEVNULL,
                                      capture_output=True, text=True, timeout=100)
        self.assertEqual(finished.returncode, BAD_ARGUMENTS, finished.stdout + finished.stderr)
        return finished.stderr

    def test_they_exist_and_refuse_to_work_outside_a_run(self):
        for command in "holder", "http-system", "job-store", "shard-pod":
            self.assertIn(f"ordeal {command}: ", self.refusal(command))

    def test_a_pod_tells_an_older_command_that_their_builds_differ(self):
        orders = "0.1.0 (older)", ".", "store", "2", "1,2", "ordeal", "sim", "--seeds=1..4"
        self.assertRegex(self.refusal("shard-pod", *orders), r"image has Ordeal .* 0\.1\.0 \(older\)")


if __name__ == "__main__":
    test_main.main()
