"""The manual's deterministic examples print what their pages show.

An example is a line that starts with "$ " in a `console` block, and the output below it. In that output,
"..." stands for any text, and line breaks may differ. The examples of a page run in order in one folder.
Other commands, such as `ordeal run`, are left out.

The environment variables ORDEAL and ORDEAL_VERIFY are the paths of the programs under test.
"""
import os
import pathlib
import re
import shlex
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
DETERMINISTIC = ("sim", "check", "convert")


def examples(text):
    """Yields each command as a list of words, with the output that the page shows."""
    for block in re.findall(r"^```console\n(.*?)^```", text, re.MULTILINE | re.DOTALL):
        for example in re.split(r"^\$ ", block, flags=re.MULTILINE)[1:]:
            command, _, shown = example.partition("\n")
            yield shlex.split(command, comments=True), shown


def matches(shown, printed):
    parts = [re.escape(" ".join(part.split())) for part in shown.split("...")]
    return re.fullmatch(".*".join(parts), " ".join(printed.split())) is not None


def command_line(words):
    """The command to execute, or None if the example is left out."""
    if words[0] in ("./run", "ordeal") and len(words) > 1 and words[1] in DETERMINISTIC:
        return [os.path.abspath(os.environ["ORDEAL"]), *words[1:]]
    if words[0] == "ordeal-verify":
        return [os.path.abspath(os.environ["ORDEAL_VERIFY"]), *words[1:]]
    return None


class Examples(unittest.TestCase):
    def check_page(self, name):
        executed = 0
        last = None  # the result of the last program, or None if it was left out
        with tempfile.TemporaryDirectory() as folder:
            pathlib.Path(folder, "docs").symlink_to(ROOT / "docs")
            for words, shown in examples((ROOT / name).read_text(encoding="utf-8")):
                where = f"{name}: $ {' '.join(words)}"
                if last and words == ["echo", "$?"]:
                    printed = str(last.returncode)
                elif last and words[0] == "cat":
                    printed = pathlib.Path(folder, words[1]).read_text(encoding="utf-8")
                elif command := command_line(words):
                    last = subprocess.run(command, cwd=folder, stdout=subprocess.PIPE,
                                          stderr=subprocess.STDOUT, encoding="utf-8")
                    printed = last.stdout
                    self.assertIn(last.returncode, (0, 1), f"{where}\n{printed}")
                    executed += 1
                else:
                    last = None
                    continue
                if not matches(shown, printed):
                    self.fail(f"{where}\n--- the page shows\n{shown}--- the command printed\n{printed}")
        self.assertGreater(executed, 0, f"{name} has no example to run")

    def test_readme(self):
        self.check_page("README.md")

    def test_getting_started(self):
        self.check_page("docs/getting-started.md")

    def test_simulator_guide(self):
        self.check_page("docs/guides/simulator.md")

    def test_guide_to_checking_a_history(self):
        self.check_page("docs/guides/checking-a-history.md")

    def test_only_marked_omissions_match(self):
        self.assertTrue(matches("...\nstale read\nof x\n...\n", "seed 1\nstale read of x\nreport: r\n"))
        self.assertFalse(matches("...\nverdict: valid\n", "seed 1\nverdict: invalid\n"))
        self.assertFalse(matches("verdict: valid\n", "seed 1\nverdict: valid\n"))
        self.assertFalse(matches("... b ... a ...", "a b"))


if __name__ == "__main__":
    unittest.main()
