"""`ordeal check --model-program`. The environment variable ORDEAL is the path of the program under test."""
import json
import os
import pathlib
import select
import shlex
import subprocess
import sys
import tempfile
import unittest

import test_main

SOURCES = pathlib.Path(__file__).resolve().parents[3]
ORDEAL = os.path.abspath(os.environ["ORDEAL"])
REGISTER = shlex.join([sys.executable, str(SOURCES / "docs/examples/models/register.py")])
STACK = """
import json, sys
print('{"initial": [], "errors": ["empty"]}', flush=True)
for line in sys.stdin:
    op = json.loads(line)
    stack = op["state"]
    if op["f"] == "push":
        answer = {"legal": True, "state": stack + [op["value"]]}
    elif op["type"] == "fail":
        answer = {"legal": not stack, "reason": "the stack is not empty"}
    else:
        answer = {"legal": bool(stack) and op.get("result", stack[-1]) == stack[-1], "state": stack[:-1],
                  "reason": f"the top is {stack[-1:]}"}
    print(json.dumps(answer), flush=True)
"""
HELLO = """import sys\nprint('{"initial": 0, "reads": ["read"]}', flush=True)\n"""


class OwnModel(unittest.TestCase):
    def setUp(self):
        self.top = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.history(("write", 1, "ok", 1), ("read", None, "ok", 1))

    def history(self, *operations):
        lines = []
        for process, (f, value, outcome, result) in enumerate(operations):
            common = {"process": process, "f": f, "key": "k"}
            ending = {"value": result} if outcome == "ok" else {"value": value, "error": result}
            lines += [{**common, "type": "invoke", "value": value}, {**common, "type": outcome, **ending}]
        (self.top / "history.jsonl").write_text("".join(
            json.dumps({"index": i, "time": 1000000 * i, **line}) + "\n" for i, line in enumerate(lines)))

    def model(self, text):
        (self.top / "model.py").write_text(text)
        return shlex.join([sys.executable, "model.py"])

    def check(self, code, program, *flags, history="history.jsonl"):
        done = subprocess.run([ORDEAL, "check", history, "--model-program", program, *flags], cwd=self.top,
                              text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, code, done.stdout)
        return " ".join(done.stdout.split())

    def test_it_sees_results_listed_errors_and_unknown_outcomes(self):
        stack = self.model(STACK)
        pushes = ("push", 1, "ok", None), ("push", 2, "ok", None)
        self.history(*pushes, ("pop", None, "info", "timeout"), ("pop", None, "fail", "refused"),
                     ("pop", None, "ok", 1), ("pop", None, "fail", "empty"))
        self.check(0, stack)
        self.history(*pushes, ("pop", None, "ok", 1))
        self.assertIn("the top is [2]", self.check(1, stack, "--report", "report.html"))
        self.assertIn("the top is [2]", (self.top / "report.html").read_text())
        self.history(*pushes, ("pop", None, "fail", "empty"))
        self.assertIn("the stack is not empty", self.check(1, stack))

    def test_a_minimised_stale_read_keeps_the_write_that_it_saw(self):
        writes = [("write", value, "ok", value) for value in range(1, 9)]
        self.history(*writes, ("read", None, "ok", 8), ("read", None, "ok", 4), *writes)
        self.check(1, REGISTER, "--minimise", "small.jsonl")
        small = [json.loads(line) for line in (self.top / "small.jsonl").read_text().splitlines()]
        self.assertEqual([line["f"] for line in small[1::2]], ["write", "write", "read"])
        self.assertEqual((small[1]["value"], small[5]["value"]), (4, 4))
        self.check(1, REGISTER, history="small.jsonl")

    def test_a_program_that_fails_gives_unknown_with_the_reason(self):
        def answers(line):
            return HELLO + f"for _ in sys.stdin: print({line!r}, flush=True)"

        for text, reason in (("1 / 0", "ZeroDivisionError"),
                             ("print('hello')", "first line `hello` is invalid"),
                             (HELLO + "input(); sys.exit('no such thing')", "no such thing"),
                             (answers("\x1b[2Jrubbish"), "must be one JSON object"),
                             (answers('{"legal": "yes"}'), "true or false"),
                             (answers('{"legal": true, "State": 1}'), "unknown member 'State'"),
                             (answers('{"legal": true}\n{"legal": true}'), "more lines than"),
                             (HELLO + "for n, _ in enumerate(sys.stdin):\n"
                              "    print('{\"legal\": true, \"state\": %d}' % (n + 1), flush=True)",
                              "lists under reads")):
            with self.subTest(reason):
                said = self.check(2, self.model(text))
                self.assertIn(reason, said)
                self.assertNotIn("\x1b", said)
        self.assertIn("could not be started", self.check(2, "./missing"))

    def test_a_failure_does_not_spoil_the_next_history(self):
        (self.top / "history.jsonl").rename(self.top / "good.jsonl")
        self.history(("frob", None, "ok", None))
        self.assertIn("unknown history.jsonl valid good.jsonl", self.check(2, REGISTER, "good.jsonl"))

    def test_a_program_that_hangs_gives_unknown(self):
        self.assertIn("did not answer in time", self.check(2, self.model(HELLO + "sys.stdin.read()")))

    def test_the_program_ends_when_ordeal_is_killed(self):
        os.mkfifo(self.top / "pid")
        text = ("import os, signal\nwith open('pid', 'w') as file: print(os.getpid(), file=file)\n"
                "signal.pause()")
        command = [ORDEAL, "check", "history.jsonl", "--model-program", self.model(text) + "; true"]
        with subprocess.Popen(command, cwd=self.top) as ordeal:
            program = os.pidfd_open(int((self.top / "pid").read_text()))
            self.addCleanup(os.close, program)
            ordeal.kill()
        self.assertTrue(select.select([program], [], [], 60)[0])

    def test_what_it_cannot_do_is_refused(self):
        self.assertIn("not available", self.check(254, REGISTER, "--certificate", "proof"))
        self.check(254, REGISTER, "--model", "register")
        self.check(254, " ")


if __name__ == "__main__":
    test_main.main()
