"""The manual's examples print what their pages show.

An example is a line that starts with "$ " in a `console` block, and the output below it. In that output,
"..." stands for any text, and line breaks may differ. The examples of a page run in order in one folder.

The output of `ordeal run` varies. The class Examples gives its flags to `ordeal sim` and compares only the
verdict. The class RealRuns runs it on real processes, and compares the summary lines without their numbers.

The environment variables ORDEAL and ORDEAL_VERIFY are the paths of the programs under test.
"""
import os
import pathlib
import re
import shlex
import subprocess
import tempfile
import unittest

import test_main

ROOT = pathlib.Path(__file__).resolve().parents[2]
DETERMINISTIC = ("sim", "check", "convert", "compare")
FIRST_PAGES = ("README.md", "docs/getting-started.md")
SUMMARY = ("linearizable:", "availability:", "operations:", "faults:", "verdict:", "report:")


def examples(text):
    """Yields each command as a list of words, with the output that the page shows."""
    for block in re.findall(r"^```console\n(.*?)^```", text, re.MULTILINE | re.DOTALL):
        for example in re.split(r"^\$ ", block, flags=re.MULTILINE)[1:]:
            command, _, shown = example.partition("\n")
            yield shlex.split(command, comments=True), shown


def write_plans(text, folder):
    """Saves each `yaml` block whose first line is a comment with a file name."""
    for name, plan in re.findall(r"^```yaml\n# (\S+\.yaml)\n(.*?)^```", text, re.MULTILINE | re.DOTALL):
        pathlib.Path(folder, name).write_text(plan)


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


def execute(command, folder):
    return subprocess.run(command, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          encoding="utf-8")


def summary(output, labels):
    """The lines that start with one of the labels, with N in place of each number."""
    return {re.sub(r"\d[\d.,]*(?<!,)", "N", line) for line in output.splitlines() if line.startswith(labels)}


def check_runs(test, command, labels):
    """Gives the flags of each `ordeal run` example to `ordeal COMMAND`, and compares the labelled lines."""
    for name in FIRST_PAGES:
        text = (ROOT / name).read_text(encoding="utf-8")
        runs = [(words, shown) for words, shown in examples(text) if words[:2] == ["ordeal", "run"]]
        test.assertTrue(runs, f"{name} has no example of `ordeal run`")
        for words, shown in runs:
            with test.subTest(page=name, example=" ".join(words)), tempfile.TemporaryDirectory() as folder:
                test.assertTrue(summary(shown, ("verdict:",)), "the example shows no verdict")
                result = execute([os.path.abspath(os.environ["ORDEAL"]), command, *words[2:]], folder)
                missing = summary(shown, labels) - summary(result.stdout, labels)
                test.assertFalse(missing, result.stdout)
                test.assertEqual(result.returncode, int("verdict: invalid" in shown), result.stdout)


class RealRuns(unittest.TestCase):
    def test_runs_end_as_shown(self):
        check_runs(self, "run", SUMMARY)

    def test_the_readme_shows_the_whole_end_of_its_demo(self):
        words, shown = next(examples((ROOT / "README.md").read_text(encoding="utf-8")))
        with tempfile.TemporaryDirectory() as folder:
            printed = execute([os.path.abspath(os.environ["ORDEAL"]), *words[1:]], folder).stdout
        ends = [text.partition("\n\n")[2].splitlines() for text in (shown, printed)]
        for lines in ends:
            table = next(i for i, line in enumerate(lines) if line.startswith("round "))
            self.assertLessEqual(len(lines[:table] + lines[lines.index("", table):]), 17, printed)
            self.assertLessEqual(max(map(len, lines)), 120, printed)
            self.assertNotIn("...", lines)
        labels = [{line.split(":")[0] for line in lines if re.match(r"[a-z]+: ", line)} for lines in ends]
        self.assertEqual(labels[0], labels[1], printed)


class Examples(unittest.TestCase):
    def check_page(self, name):
        executed = 0
        last = None  # the result of the last program, or None if it was left out
        with tempfile.TemporaryDirectory() as folder:
            pathlib.Path(folder, "docs").symlink_to(ROOT / "docs")
            write_plans((ROOT / name).read_text(encoding="utf-8"), folder)
            for words, shown in examples((ROOT / name).read_text(encoding="utf-8")):
                where = f"{name}: $ {' '.join(words)}"
                if last and words == ["echo", "$?"]:
                    printed = str(last.returncode)
                elif last and words[0] == "cat":
                    printed = pathlib.Path(folder, words[1]).read_text(encoding="utf-8")
                elif command := command_line(words):
                    last = execute(command, folder)
                    printed = last.stdout
                    self.assertIn(last.returncode, (0, 1), f"{where}\n{printed}")
                    executed += 1
                else:
                    last = None
                    continue
                if not matches(shown, printed):
                    self.fail(f"{where}\n--- the page shows\n{shown}--- the command printed\n{printed}")
        self.assertGreater(executed, 0, f"{name} has no example to run")

    def test_the_readme_is_short_and_its_commands_are_accepted(self):
        text = (ROOT / "README.md").read_text(encoding="utf-8")
        self.assertLess(len(text.splitlines()), 110)
        commands = [shlex.split(line, comments=True) for line in re.findall(r"(?m)^ordeal (.*)", text)]
        self.assertLessEqual({"run", "search", "claims", "learn"}, {words[0] for words in commands})
        with tempfile.TemporaryDirectory() as folder:
            for words in commands:
                if "run" in words:
                    words.append("--dry-run")
                elif words[0] == "search":
                    words.append("--help")
                result = execute([os.path.abspath(os.environ["ORDEAL"]), *words], folder)
                # 255: this machine lacks a database or namespaces.
                self.assertIn(result.returncode, (0, 255), f"{words}\n{result.stdout}")

    def test_getting_started(self):
        self.check_page("docs/getting-started.md")

    def test_runs_get_the_shown_verdict_in_the_simulator(self):
        check_runs(self, "sim", ("verdict:",))

    def test_commands_in_the_text_exist(self):
        text = "".join((ROOT / name).read_text(encoding="utf-8") for name in FIRST_PAGES)
        commands = set(re.findall(r"(?m)(?:`|^)ordeal ([a-z]+)", text))
        self.assertIn("doctor", commands)
        usage = execute([os.path.abspath(os.environ["ORDEAL"]), "--help"], ROOT).stdout
        for command in commands:
            self.assertRegex(usage, rf"(?m)^ +{command} ")

    def test_guide_to_comparing_runs(self):
        self.check_page("docs/guides/compare.md")

    def test_the_readme_counts_the_findings_as_their_page_does(self):
        own = (ROOT / "docs/findings.md").read_text(encoding="utf-8").split("\n## ")[1]
        found = len(re.findall(r"(?m)^\| `", own.split("\n### ")[0]))
        new = re.search(r"These (\w+) findings seem new", own)[1]
        self.assertIn(f"[found {found} failures](docs/findings.md) in real systems, of which {new} seem new",
                      (ROOT / "README.md").read_text(encoding="utf-8"))

    def test_simulator_guide(self):
        self.check_page("docs/guides/simulator.md")

    def test_guide_to_checking_a_history(self):
        self.check_page("docs/guides/checking-a-history.md")

    def test_guide_to_queries(self):
        self.check_page("docs/guides/queries.md")

    def test_reference_of_anomalies(self):
        self.check_page("docs/reference/anomalies.md")

    def test_only_marked_omissions_match(self):
        self.assertTrue(matches("...\nstale read\nof x\n...\n", "seed 1\nstale read of x\nreport: r\n"))
        self.assertFalse(matches("...\nverdict: valid\n", "seed 1\nverdict: invalid\n"))
        self.assertFalse(matches("verdict: valid\n", "seed 1\nverdict: valid\n"))
        self.assertFalse(matches("... b ... a ...", "a b"))


if __name__ == "__main__":
    test_main.main()
