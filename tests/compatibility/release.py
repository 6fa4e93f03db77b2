"""What the tests of the releases share.

The environment variable ORDEAL is the path of the program under test.
"""
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
import urllib.request

RELEASE = pathlib.Path(__file__).resolve().parent / "0.3"
RELEASE_0_4 = RELEASE.with_name("0.4")
RELEASE_F5A45A16 = RELEASE_0_4 / "f5a45a16"
RELEASE_BA5029FF = RELEASE_0_4 / "ba5029ff"
RELEASE_0_5 = RELEASE.with_name("0.5")
ORDEAL = pathlib.Path(os.environ["ORDEAL"]).absolute()
# Use this interpreter, because python3 on PATH may be a slow wrapper.
ENVIRONMENT = {**os.environ, "PATH": os.path.dirname(sys.executable) + os.pathsep + os.environ["PATH"]}
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def get(url):
    with DIRECT.open(url, timeout=100) as answer:
        return answer.read().decode()


def read_json(file):
    return json.loads(file.read_text())


def rows(name, release=RELEASE):
    """The words of each line of one of the release's lists."""
    return [line.split() for line in (release / name).read_text().splitlines() if not line.startswith("#")]


def read_until(process, pattern):
    said = ""
    for line in process.stdout:
        said += line
        if found := re.search(pattern, line):
            return found
    raise AssertionError(f"{process.args} ended without printing {pattern!r}:\n{said}")


class OnCopy(unittest.TestCase):
    """Each test works in a copy of the release's folder."""

    maxDiff = None
    release = RELEASE

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / self.release.name
        shutil.copytree(self.release, self.folder, symlinks=True)

    def ordeal(self, *arguments, exit_code=0):
        """Any exit code is accepted if `exit_code` is None."""
        finished = subprocess.run([ORDEAL, *arguments], cwd=self.folder, env=ENVIRONMENT, timeout=200,
                                  stdin=subprocess.DEVNULL, capture_output=True, text=True)
        if exit_code is not None:
            self.assertEqual(finished.returncode, exit_code, finished.stdout + finished.stderr)
        return finished

    def start(self, *arguments):
        process = self.enterContext(subprocess.Popen(
            [ORDEAL, *arguments], cwd=self.folder, env=ENVIRONMENT, stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        self.addCleanup(process.terminate)
        return process

    def serve(self, store):
        """Returns the server's URL, which ends with a slash."""
        server = self.start("serve", "--store", store, "--port", "0")
        return read_until(server, r"http://127\.0\.0\.1:\d+")[0] + "/"
