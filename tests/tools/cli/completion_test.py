"""Shell completion. The environment variable ORDEAL is the path of the program."""
import os
import pty
import re
import shutil
import subprocess
import unittest

import test_main
from help_test import HELPS, ORDEAL, REFUSED, SOURCE, Case, Program, flags_of

SCRIPTS = SOURCE / "cmake/package"


class Answers(Case):
    def answer(self, line):
        """A line that ends with a space asks for the next word."""
        return [row.split("\t")[0] for row in self.ordeal("__complete", *line.split(" ")).stdout.splitlines()]

    def offered(self, line):
        return self.answer(line)[1:]

    def test_commands_and_flags_are_those_of_the_help(self):
        for command, shown in HELPS.items():
            before = "".join(word + " " for word in command.split()[1:])
            if shown.commands:
                self.assertCountEqual(self.offered(before), dict(shown.commands))
            listed = {flag for flag in flags_of(command) if flag.startswith("--")} | {"--help"}
            self.assertEqual({flag.replace("minimise", "minimize") for flag in self.offered(before + "--")},
                             listed, command)

    def test_values_are_those_that_list_prints(self):
        for line, topic in (("run --plan ", "plans"), ("sim ", "plans"), ("search --system ", "systems"),
                            ("check --model ", "models"), ("run --workload ", "workloads"),
                            ("sim --protocol ", "protocols"), ("check h --format ", "formats"),
                            ("convert --to ", "output-formats"), ("sim --plant ", "bugs")):
            listed = Program(ORDEAL).listed(topic)
            self.assertEqual(set(self.offered(line)) - {"none"}, set(listed), line)

    def test_values_depend_on_the_command(self):
        self.assertEqual(self.offered("search --env "), ["local", "docker", "k8s"])
        self.assertEqual(self.offered("sim --env "), ["k8s"])
        self.assertEqual(self.offered("run --env s"), ["ssh"])
        self.assertIn("sim", self.offered("claims run --env s"))
        self.assertEqual(self.offered("learn grade --format j"), ["junit"])
        self.assertEqual(self.offered("maelstrom test -w e"), ["echo"])
        self.assertEqual(self.offered("run --nemesis delete"), ["delete-pod"])
        self.assertEqual(self.offered("sim --nemesis delete"), [])

    def test_maelstrom_has_exactly_the_offered_faults(self):
        error = self.ordeal("maelstrom", "test", "--bin=/bin/cat", "--nemesis=x", codes=[REFUSED]).stderr
        self.assertIn(f"allowed: {', '.join(self.offered('maelstrom test --nemesis '))}\n", error)

    def test_claims_and_episodes(self):
        claims = re.findall(r"(?m)^ {2}([a-z0-9-]+): ", self.ordeal("claims", "list").stdout)
        self.assertEqual(set(self.offered("claims run pick-two ")), set(claims))
        self.assertIn("S1.E12", self.offered("claims run --episode S1"))

    def test_the_word_is_understood_in_its_place(self):
        for line, expected in (("help claims r", ["run", "report"]), ("claims --store run l", ["list"]),
                               ("run --name sim --dry-run qu", ["quick"]), ("run quick qu", []),
                               ("run --plan=qu", ["--plan=quick"]), ("run --plan = qu", ["quick"]),
                               ("run --plan = quick --dr", ["--dry-run"]), ("sim --env =", ["k8s"]),
                               ("run --nemesis kill,pau", ["kill,pause"]),
                               ("check --minimiz", ["--minimize"]),
                               ("maelstrom test -- --b", []), ("dance ", []), ("run --bogus=x", []),
                               ("run --help=", []), ("run - ", []), ("list bugs ", [])):
            self.assertEqual(self.offered(line), expected, line)

    def test_files_are_offered_only_where_they_fit(self):
        for line in ("check ", "check a ", "run --store ", "sim --shrink ", "run --plan ", "run --system ",
                     "experiment ", "maelstrom test --plan ", "maelstrom test --bin "):
            self.assertEqual(self.answer(line)[0], "files", line)
        for line in ("", "run --seed ", "run --model ", "claims run ", "learn start ", "run --"):
            self.assertEqual(self.answer(line)[0], "words", line)


class Shells(Case):
    # What is typed before the tab key, and the last word afterwards.
    CASES = [("ordeal conv", "convert"), ("ordeal learn hi", "hint"), ("ordeal run --dry", "--dry-run"),
             ("ordeal claims run pick-t", "pick-two"), ("ordeal sim --plan=qui", "--plan=quick"),
             ("ordeal run --nemesis kill,pau", "kill,pause"), ("ordeal run plants/R24", "plants/R24"),
             ("ordeal run --plan min", "mine.yaml"), ("ordeal check min", "mine.yaml"),
             ("ordeal run --junit=min", "--junit=mine.yaml"), ("ordeal run --seed min", "min")]

    def setUp(self):
        super().setUp()
        (self.folder / "mine.yaml").touch()
        self.environment = {"PATH": f"{ORDEAL.parent}:{os.environ['PATH']}", "HOME": str(self.folder),
                            "TERM": "dumb"}

    def type_into(self, shell, first_line):
        """Types each case into an interactive shell, and turns the completed line into a call of `last`."""
        master, terminal = pty.openpty()
        process = self.enterContext(subprocess.Popen(
            shell, cwd=self.folder, env=self.environment, stdin=terminal, stdout=terminal, stderr=terminal,
            start_new_session=True))
        self.addCleanup(os.close, master)  # It ends the shell.
        os.close(terminal)

        def enter(keys):
            os.write(master, keys.encode() + b"\n")
            screen = b""
            while b"<ready>" not in screen:
                screen += os.read(master, 4096)

        enter(first_line + '; last() { echo "${@: -1}" >>results; }; PS1="<""ready>"')
        for typed, _ in self.CASES:
            enter(f"{typed}\t\x01last ")  # Ctrl-A goes to the start of the line.
        os.write(master, b"exit\n")
        process.wait()
        self.assertEqual((self.folder / "results").read_text().split(), [word for _, word in self.CASES])

    def test_bash(self):
        self.type_into(["bash", "--norc", "-i"], f"source '{SCRIPTS}/completion.bash'")

    @unittest.skipUnless(shutil.which("zsh"), "zsh is not installed")
    def test_zsh(self):
        shutil.copy(SCRIPTS / "completion.zsh", self.folder / "_ordeal")
        self.type_into(["zsh", "-f", "-i"],
                       "bindkey -e; fpath=($PWD $fpath); autoload compinit; compinit -u -D")

    @unittest.skipUnless(shutil.which("fish"), "fish is not installed")
    def test_fish(self):
        script = "source $argv[1]; for line in $argv[2..]; echo (complete -C $line | cut -f 1); end"
        printed = subprocess.check_output(
            ["fish", "--no-config", "-c", script, SCRIPTS / "completion.fish", *dict(self.CASES)],
            cwd=self.folder, env=self.environment, text=True)
        for (typed, word), line in zip(self.CASES, printed.splitlines(), strict=True):
            self.assertEqual(line or typed.split()[-1], word)


if __name__ == "__main__":
    test_main.main()
