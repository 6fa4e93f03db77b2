"""The help of `ordeal`, and its examples. The environment variable ORDEAL is the program's path."""
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest

import test_main
from input_test import EXPERIMENT, REFUSED

SOURCE = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(SOURCE / "tests/docs"))
from generate_reference import Program, all_helps  # noqa: E402

ORDEAL = pathlib.Path(os.environ["ORDEAL"]).absolute()
HELPS = all_helps(Program(ORDEAL), [])


def flags_of(command):
    return {label.split()[0].split(",")[-1]: group
            for group, entries in HELPS[command].groups.items() for label, _ in entries}


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def ordeal(self, *words, codes=(0,)):
        done = subprocess.run([ORDEAL, *words], cwd=self.folder, stdin=subprocess.DEVNULL, text=True,
                              capture_output=True)
        self.assertIn(done.returncode, codes, f"{words}\n{done.stdout}{done.stderr}")
        return done


class Layout(Case):
    def test_every_command_is_in_a_group(self):
        allowed = re.search(r"allowed: (.*)", self.ordeal("dance", codes=[REFUSED]).stderr)[1]
        self.assertCountEqual(dict(HELPS["ordeal"].commands), allowed.split(", "))
        self.assertNotIn("Subcommands:", self.ordeal("--help").stdout)

    def test_without_a_command_it_prints_the_help_and_fails(self):
        for words in ([], ["maelstrom"]):
            self.assertEqual(self.ordeal(*words, codes=[REFUSED]).stdout,
                             self.ordeal(*words, "--help").stdout)
        for words in (["--bogus"], ["maelstrom", "tset"], ["check"]):
            self.assertEqual(self.ordeal(*words, codes=[REFUSED]).stdout, "")

    def test_the_short_help_fits_on_a_screen(self):
        for command in HELPS:
            lines = self.ordeal(*command.split()[1:], "-h").stdout.splitlines()
            self.assertLessEqual(len(lines), 24, command)
        self.assertRegex(self.ordeal("run", "-h").stdout, r"(?s)--only NAME .*`ordeal run --help`")

    def test_the_short_help_begins_with_three_of_the_examples(self):
        steps = [re.split(r": +", line) for line in self.ordeal("-h").stdout.splitlines()[:3]]
        self.assertEqual([label for label, _ in steps],
                         ["Test your database", "Test your application", "Take the tour"])
        self.assertEqual([line for _, line in steps], [line for line, _ in HELPS["ordeal"].examples[:3]])

    def test_list_without_a_topic_describes_the_topics(self):
        topics = re.findall(r"(?m)^(\S+) {2,}\S+ \S+", self.ordeal("list").stdout)
        self.assertIn(f"allowed: {', '.join(topics)}\n", self.ordeal("list", "x", codes=[REFUSED]).stderr)
        self.ordeal("list", "", codes=[REFUSED])

    def test_the_name_of_a_value_is_whole_and_has_nothing_appended(self):
        labels = {label for shown in HELPS.values() for entries in shown.groups.values()
                  for label, _ in entries}
        self.assertEqual([label for label in labels if ":" in label], ["--metrics [HOST:]PORT"])

    def test_long_lists_of_flags_have_headings(self):
        for command, shown in HELPS.items():
            self.assertLessEqual(len(shown.groups["Options"]), 20, command)
        groups = flags_of("ordeal run")
        self.assertEqual([groups[flag].split()[0] for flag in ("--attach", "--namespace", "--hosts")],
                         ["Docker", "Kubernetes", "SSH"])
        self.assertEqual(flags_of("ordeal sim")["--env"], "Kubernetes")

    def test_sim_lists_no_flag_for_external_systems_but_explains_them(self):
        for flag, value, says in (("--system", "etcd", "only Ordeal's built-in"),
                                  ("--set", "a=b", "an external system")):
            self.assertIn(flag, flags_of("ordeal run"))
            self.assertNotIn(flag, flags_of("ordeal sim"))
            self.assertIn(says, self.ordeal("sim", flag, value, codes=[REFUSED]).stderr)

    def test_an_experiment_does_not_list_where_its_controller_runs(self):
        for command in ("ordeal experiment", "ordeal claims run"):
            self.assertNotIn("--controller", flags_of(command))

    def test_every_command_has_examples(self):
        for name, _ in HELPS["ordeal"].commands:
            if name != "list":  # Without a topic, it explains itself.
                self.assertIn(len(HELPS[f"ordeal {name}"].examples), (2, 3), name)


def allows_namespaces() -> bool:
    user = ["--map-root-user"] if os.geteuid() else []
    return subprocess.run(["unshare", *user, "-npf", "--mount-proc", "true"]).returncode == 0


def examples(command):
    return [shlex.split(line)[1:] for line, _ in HELPS[command].examples]


class Examples(Case):
    """Each help's examples run in their order, in a folder with the files that they name."""

    def setUp(self):
        super().setUp()
        shutil.copytree(SOURCE / "docs/examples/maelstrom", self.folder, dirs_exist_ok=True)
        shutil.copy(SOURCE / "docs/examples/checkers-library/stale-read.jsonl", self.folder / "history.jsonl")
        shutil.copytree(SOURCE / "lessons/19-races/start", self.folder / "shop")
        (self.folder / "experiment.yaml").write_text(EXPERIMENT)
        self.ordeal("sim", "quick")

    def try_example(self, words):
        # These take long, or need more than this test may use. They are parsed, with all validators.
        only_parsed = ("run", "races", "search", "replay", "shrink", "export", "serve", "doctor", "image",
                       "maelstrom")
        needs_docker = "compose.yaml" in words
        if words[0] in only_parsed or "--plant" in words or words == ["tour"] or needs_docker:
            error = self.ordeal(*words, "--not-a-flag", codes=[REFUSED]).stderr
            self.assertIn("The following argument was not expected: --not-a-flag\n", error)
        elif words[0] == "init":
            shutil.rmtree(self.folder / words[1], ignore_errors=True)
            self.ordeal(*words)
        elif words[0] == "experiment" and "--env" not in words and not allows_namespaces():
            self.skipTest("this machine allows no namespaces")
        elif words[:2] == ["claims", "run"]:
            self.ordeal(*words, *([] if "--env" in words else ["--env", "sim"]), "--dry-run")
        else:
            finds = "--minimise" in words or "tour/redlock-unfenced" in words or words == ["learn", "check"]
            self.ordeal(*words, codes=[int(finds)])

    def test_all(self):
        for command in HELPS:
            for words in examples(command):
                with self.subTest(shlex.join(words)):
                    self.try_example(words)


class ExamplesOfRun(Case):
    def test_their_plans_fit_this_machine(self):
        self.ordeal("init", "mydb")
        for words in examples("ordeal run"):
            self.ordeal(*words, "--dry-run")


if __name__ == "__main__":
    test_main.main()
