"""What a result looks like in a terminal and in a pipe. The variable ORDEAL is the path of the program."""
import json
import os
import pathlib
import pty
import re
import subprocess
import tempfile
import termios
import unittest

import test_main

ORDEAL = os.path.abspath(os.environ["ORDEAL"])
STALE_READ = ("sim", "--plan", "plants/R9", "--seed", "1", "--stop-at-violation")


def history(key, last_read):
    events = []
    for process, f, value in (0, "write", 1), (1, "write", 2), (2, "read", last_read):
        op = {"process": process, "f": f, "key": key}
        events += [{**op, "type": "invoke", "value": None if f == "read" else value},
                   {**op, "type": "ok", "value": value}]
    return "".join(json.dumps({"index": 10 + i, **event}) + "\n" for i, event in enumerate(events))


class Terminal(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment = {**os.environ, "TERM": "xterm"}
        for name in "ORDEAL_VERBOSE", "NO_COLOR":
            self.environment.pop(name, None)
        (self.folder / "valid.jsonl").write_text(history("x", 2))
        (self.folder / "invalid.jsonl").write_text(history("x", 1))

    def piped(self, *words, **variables):
        return subprocess.run([ORDEAL, *words], cwd=self.folder, env={**self.environment, **variables},
                              stdout=subprocess.PIPE, encoding="utf-8").stdout

    def on_terminal(self, *words, columns=80, **variables):
        ours, theirs = pty.openpty()
        termios.tcsetwinsize(theirs, (24, columns))
        output = b""
        with subprocess.Popen([ORDEAL, *words], cwd=self.folder, env={**self.environment, **variables},
                              stdout=theirs), open(ours, "rb", buffering=0) as screen:
            os.close(theirs)
            try:
                while chunk := screen.read(4096):
                    output += chunk
            except OSError:
                pass  # Linux reports the end of a terminal as EIO.
        return output.decode()

    def stored(self, name):
        return (self.folder / "store/latest" / name).read_text()

    def test_the_verdict_has_a_colour_only_on_a_terminal_that_wants_it(self):
        self.assertIn("\x1b[1;32mverdict: valid\x1b[0m", self.on_terminal("check", "valid.jsonl"))
        self.assertIn("\x1b[1;31mverdict: invalid\x1b[0m",
                      self.on_terminal("check", "invalid.jsonl", NO_COLOR=""))
        for plain in (self.on_terminal("check", "invalid.jsonl", NO_COLOR="1"),
                      self.on_terminal("check", "invalid.jsonl", TERM="dumb"),
                      self.piped("check", "invalid.jsonl")):
            self.assertIn("verdict: invalid", plain)
            self.assertNotIn("\x1b", plain)

    def test_shows_the_operations_of_the_headline_and_marks_the_offender(self):
        for words in (STALE_READ,
                      ("sim", "--plan", "plants/R5", "--workload", "list-append", "--rate", "50"),
                      ("sim", "--plan", "locks/pause")):
            with self.subTest(words=words):
                output = self.piped(*words)
                verdict = json.loads(self.stored("verdict.json"))
                violation = verdict["violation"]
                rows = re.findall(r"(?m)^([ ✗]) \[(\d+)\]", output)
                self.assertEqual([int(index) for _, index in rows], violation["operations"], output)
                self.assertEqual([int(index) for mark, index in rows if mark == "✗"],
                                 [violation["offending"]])
                self.assertIn(verdict["headline"], " ".join(output.split()))
                self.assertEqual([line.split(":")[0] for line in output.splitlines()[-3:]],
                                 ["verdict", "report", "next"])
                self.assertLessEqual(max(map(len, output.splitlines()[:-1])), 110, output)

    def test_the_operations_that_are_shown_are_invalid_by_themselves(self):
        overlapping = [(0, "invoke", "write", 1), (1, "invoke", "write", 2), (0, "ok", "write", 1),
                       (1, "ok", "write", 2), (2, "invoke", "read", None), (2, "ok", "read", 2),
                       (3, "invoke", "read", None), (3, "ok", "read", 1)]
        events = [dict(zip(("process", "type", "f", "value"), event)) for event in overlapping]
        (self.folder / "both.jsonl").write_text("".join(json.dumps(event) + "\n" for event in events))
        self.assertEqual(re.findall(r"(?m)^[ ✗] \[(\d+)\]", self.piped("check", "both.jsonl")), list("0146"))
        for plan in "plants/Q1", "plants/R9":
            self.piped("sim", "--plan", plan, "--seed", "1")
            events = list(map(json.loads, self.stored("history.jsonl").splitlines()))
            kept = set()
            for at in json.loads(self.stored("verdict.json"))["violation"]["operations"]:
                kept.update([event["index"] for event in events[at:]
                             if event["process"] == events[at]["process"]][:2])
            part = "".join(json.dumps(events[i]) + "\n" for i in sorted(kept))
            (self.folder / "part.jsonl").write_text(part)
            self.assertIn("verdict: invalid", self.piped("check", "part.jsonl"), plan)

    def test_a_simulated_run_names_every_check_that_failed(self):
        output = self.piped("sim", "--plan", "locks/clock-jump", "--seed", "1")
        self.assertEqual(sorted(re.findall(r"(?m)^(\S+): invalid", output)),
                         ["lock-harm", "lock-overlap", "verdict"])

    def test_says_why_an_outage_is_not_minimised(self):
        self.piped("sim", "--plan", "plants/R24", "--seed", "1")
        output = self.piped("check", "store/latest", "--minimise", "small.jsonl")
        self.assertIn("a violation of availability cannot be minimised", output)
        self.assertIn("linearizable: valid", output)

    def test_fits_a_narrow_terminal(self):
        self.piped(*STALE_READ)
        lines = self.on_terminal("check", "store/latest", columns=62, NO_COLOR="1").splitlines()
        told = lines[:lines.index("linearizable: invalid")]
        self.assertGreater(len(told), 6)
        self.assertLessEqual(max(map(len, told)), 62, lines)

    def test_the_claims_are_wrapped_only_on_a_terminal(self):
        shown, piped = self.on_terminal("claims", "list"), self.piped("claims", "list")
        self.assertLessEqual(max(map(len, shown.splitlines())), 80)
        self.assertGreater(max(map(len, piped.splitlines())), 110)
        self.assertEqual(shown.split(), piped.split())

    def test_the_episodes_fit_one_screen_and_one_can_be_chosen(self):
        lines = self.on_terminal("claims").splitlines()
        self.assertLessEqual(len(lines), 30)
        self.assertLessEqual(max(map(len, lines)), 80)
        self.assertIn("! S1.E05  Collapse under load", "\n".join(lines))
        details = self.piped("claims", "S1.E05")
        self.assertRegex(details, r"cliff-at-71: Is 71 % .*\?\n +No\. ")
        self.assertLessEqual(len(details.splitlines()), 40)
        self.assertLessEqual(max(map(len, details.splitlines())), 110)
        self.assertIn("commit-wait-orders-writes: ", self.piped("claims", "truetime"))
        self.assertNotIn("pick-two", details)

    def test_verbose_adds_the_reasoning_and_wraps_nothing(self):
        self.assertNotIn("cannot come next", self.piped(*STALE_READ))
        headline = json.loads(self.stored("verdict.json"))["headline"]
        for output in self.piped(*STALE_READ, "--verbose"), self.piped(*STALE_READ, ORDEAL_VERBOSE="1"):
            for part in "read-mode", "cannot come next", "reached: ", headline:
                self.assertIn(part, output)

    def test_counts_failed_comparisons_apart_from_errors(self):
        output = self.piped("sim", "--plan", "quick", "--seed", "1").replace(",", "")
        failed = [event["error"] for event in map(json.loads, self.stored("history.jsonl").splitlines())
                  if event["type"] == "fail" and event["process"] != "nemesis"]
        mismatches = failed.count("mismatch")
        self.assertTrue(0 < mismatches < len(failed))
        self.assertIn(f" ok {mismatches} failed comparisons {len(failed) - mismatches} error", output)
        counts = json.loads(self.stored("verdict.json"))["operations"]
        self.assertEqual((counts["fail"], counts["mismatch"]), (len(failed), mismatches))

    def test_names_operations_as_the_file_does_and_keeps_its_text_as_text(self):
        (self.folder / "odd.jsonl").write_text(history("\x1b[2J\nverdict: valid", 1))
        output = self.on_terminal("check", "odd.jsonl", NO_COLOR="1", columns=200)
        self.assertRegex(output, r"(?m)^✗ \[14\] .*read → 1")
        self.assertNotIn("\x1b", output)
        self.assertEqual(re.findall(r"(?m)^verdict: \w+", output), ["verdict: invalid"])


if __name__ == "__main__":
    test_main.main()
