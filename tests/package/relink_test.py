"""cmake/package/relink.py, on sources of the test's own."""
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

import test_main

SCRIPT = pathlib.Path(__file__).resolve().parents[2] / "cmake/package/relink.py"


class Relink(unittest.TestCase):
    def installed(self, text):
        """What becomes of the page docs/page.md, when plans/ is installed apart from it and tests/ is not."""
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        source, manual, shared = folder / "source", folder / "doc/ordeal", folder / "ordeal"
        files = {"docs/page.md": text, "docs/other.md": "", "plans/a b.yaml": "", "plans/README.md": "",
                 "plans/x.png": "", "tests/run.py": "", "cmake/package/relink.py": SCRIPT.read_text()}
        for name, content in files.items():
            (source / name).parent.mkdir(parents=True, exist_ok=True)
            (source / name).write_text(content)
        shutil.copytree(source / "docs", manual / "docs")
        shutil.copytree(source / "plans", shared / "plans")
        for _ in range(2):  # The archive has a second pass.
            subprocess.run([sys.executable, source / "cmake/package/relink.py", manual, shared], check=True)
        return (manual / "docs/page.md").read_text()

    def test_a_link_follows_its_target(self):
        for text in ("[a](../plans/README.md#top)", "[`a[0]`](../plans/a%20b.yaml)", "[a\nb](../plans/)",
                     '![a](../plans/x.png "title")', "[![a](../plans/x.png)](../plans/README.md)",
                     "[a][p]\n\n[p]: ../plans/README.md\n", "in [0, 1) and [a](../plans/README.md)",
                     "[see [a](../plans/README.md)]"):
            self.assertEqual(self.installed(text), text.replace("../plans", "../../../ordeal/plans"))

    def test_a_link_to_what_is_not_installed_becomes_text(self):
        for text, expected in (("[the test](../tests/run.py#L3).", "the test (`tests/run.py`)."),
                               ("[`tests/run.py`](../tests/run.py)", "`tests/run.py`"),
                               ("[tests/](../tests/)", "`tests`"),
                               ("[a][T] [t] [u]\n\n[t]: ../tests\n", "a (`tests`) t (`tests`) [u]\n\n")):
            self.assertEqual(self.installed(text), expected)

    def test_everything_else_stays(self):
        text = ("[a](other.md) [b](#here) [c](https://example.org/tests) `[d](../tests)`\n"
                "1. Step\n   ```md\n   [e](../tests) `\n   ```\n[f](other.md)\n")
        self.assertEqual(self.installed(text), text)


if __name__ == "__main__":
    test_main.main()
