"""Folders with a user's node, for `ordeal sim --bin`."""
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
ORDEAL = os.path.abspath(os.environ["ORDEAL"])
COUNTER = re.search(r"```python\n(.*?)```", (ROOT / "docs/guides/your-own-node.md").read_text(), re.S)[1]
FIGURE_8 = (' and self.log[index]["term"] == self.term', "")


class NodeTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(tempfile.mkdtemp(prefix="own node "))
        self.addCleanup(shutil.rmtree, self.folder)

    def ordeal(self, *words, code):
        done = subprocess.run([ORDEAL, *map(str, words)], cwd=self.folder, encoding="utf-8",
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, code, done.stdout)
        return " ".join(done.stdout.split())

    def sim(self, words, code):
        return self.ordeal("sim", "--bin", ".", *words.split(), code=code)

    def write(self, source):
        shutil.copy(ROOT / "lessons/node.py", self.folder)
        (self.folder / "main.py").write_text(source)
        (self.folder / "program.yaml").write_text("run: python3 -B main.py\n")

    def solve(self, lab, *edits, language=""):
        for part in "start", "solution":
            shutil.copytree(next(ROOT.glob(f"lessons/{lab}-*")) / (part + language), self.folder,
                            dirs_exist_ok=True)
        files = [*self.folder.glob("*.py"), *self.folder.glob("*.go")]
        for old, new in edits:
            [file] = [file for file in files if old in file.read_text()]
            file.write_text(file.read_text().replace(old, new))
        shutil.rmtree(self.folder / "__pycache__", ignore_errors=True)
