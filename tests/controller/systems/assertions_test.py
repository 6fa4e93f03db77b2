"""Nodes that write assertions in the format of the Antithesis SDKs."""
import json

import test_main
from folders_test import FolderTest

# It opens its file as the SDKs for Go, Python, Rust and C++ do.
PROGRAM = """import json, os, signal, sys
def open_file():
    global file
    file = open(os.environ["ANTITHESIS_SDK_LOCAL_OUTPUT"], "w", buffering=1)
    print(json.dumps({"antithesis_sdk": {"sdk_version": "0.4.0", "protocol_version": "1.1.0"}}), file=file)
def say(kind, message, condition, hit=True, must_hit=True, details=None):
    print(json.dumps({"antithesis_assert": {
        "condition": condition, "must_hit": must_hit, "hit": hit, "id": message, "message": message,
        "assert_type": kind, "location": {"file": "bank.py", "begin_line": 7},
        "details": details}}), file=file)
%s
open(sys.argv[1], "w")
signal.pause()
"""
# So the run does not end before the program has said everything.
AWAIT_PROGRAM = """def change(op, answer):
    is_early = op.get("final") and not os.path.exists(sys.argv[1])
    return {"type": "fail", "error": "early"} if is_early else answer"""


class Assertions(FolderTest):
    def describe_program(self, code, plan=(), node=(), **keys):
        self.write("node.py", PROGRAM % code)
        program = ["python3", "-S", "{{folder}}/node.py", "{{shared}}/done"]
        self.describe(AWAIT_PROGRAM, plan, client=["python3", "-S", "client.py", "{{shared}}/done"],
                      node={"processes": {"db": program}, **dict(node)}, **keys)

    def finding(self):
        findings = json.loads((self.stored / "verdict.json").read_text())["findings"]
        return next(finding for finding in findings if finding["checker"] == "assertions")

    def test_a_broken_always_names_its_place_node_and_round(self):
        events = [{"at": "200ms", "for": "200ms", "fault": "pause", "target": "n1"},
                  {"at": "2s", "for": "200ms", "fault": "kill", "target": "n2"}]
        self.describe_program("""open_file()
is_first = not os.path.exists("started")
say("always", "starts once", is_first, details={"age": float("nan")})
open("started", "w")
if is_first:
    signal.pause()""", {"time_limit": "3s", "faults": {"events": events}}, nodes=2)
        words = 'n2 broke "starts once" at bank.py:7'
        phrases = words + " in round 2 (kill n2)", "round 2: " + words, "broken assertion: at least 1"
        self.finish(self.start_run(), 1, *phrases)
        self.finish(self.start("check", "--verbose", self.stored), 1, *phrases)
        self.assertIn("starts once", (self.stored / "report.html").read_text())

    def test_each_worker_of_a_server_is_heard(self):
        self.describe_program("""for worker in range(3):
    if os.fork() == 0:
        open_file()
        say("reachability", f"worker {worker}", False, must_hit=False)
        os._exit(0)
    os.wait()
    while os.path.exists(os.environ["ANTITHESIS_SDK_LOCAL_OUTPUT"]):
        os.sched_yield()""")
        self.finish(self.start_run(), 1, 'n1 reached the unreachable "worker 0"')
        self.assertEqual(len(self.finding()["details"]["broken"]), 3)

    def test_what_was_not_reached_or_is_damaged_is_listed(self):
        self.describe_program("""open_file()
say("always", "holds", False, hit=False)
say("always", "holds", True)
say("always", "may be skipped", False, hit=False, must_hit=False)
say("reachability", "no panic", False, hit=False, must_hit=False)
say("reachability", "repairs", True, hit=False)
say("sometimes", "retries", False)
say("sometimes", "waits", False)
say("sometimes", "waits", True)
print('{"antithesis_assert": {"hit": tr', end="", file=file, flush=True)""",
                              node={"forbidden_lines": ["panic"]})
        self.finish(self.start_run(), 0, "damaged lines among the assertions of n1")
        self.assertEqual(self.finding()["details"]["not_reached"],
                         ['"repairs" at bank.py:7', '"retries" at bank.py:7'])

    def test_a_whole_line_that_cannot_be_read_is_not_valid(self):
        self.describe_program('open_file()\nsay("always", "holds", "no")')
        self.finish(self.start_run(), 2, "assertions of n1 were not read, because a line")

    def test_a_huge_file_is_not_valid(self):
        self.describe_program("open_file()\nfile.truncate(1 << 36)")
        self.finish(self.start_run(), 2, "assertions of n1 were not read, because more than 16 MiB")

    def test_secrets_are_masked(self):
        self.environment["TOY_PASSWORD"] = 'tanger"ine-4711'
        self.describe_program("""open_file()
secret = os.environ["TOY_PASSWORD"]
say("always", "x" * 390 + secret, False, details={"login": secret})
say("always", secret, False, details={"login": "x" * 180 + secret})""",
                              options={"password": {"secret": True, "env": "TOY_PASSWORD"}},
                              node={"environment": {"TOY_PASSWORD": "{{password}}"}})
        self.assertNotIn("tanger", self.finish(self.start_run(), 1, "***"))
        files = [file for file in self.stored.rglob("*") if file.is_file()]
        self.assertEqual([file for file in files if b"tanger" in file.read_bytes()], [])

    def test_a_system_without_assertions_hears_nothing_of_them(self):
        self.describe()
        self.assertNotIn("assertion", self.finish(self.start_run(), 0))
        self.assertEqual(list(self.stored.rglob("*assertion*")), [])


if __name__ == "__main__":
    test_main.main()
