"""Runs system folders as people write them, with their secrets, private files and mistakes.

The environment variable ORDEAL is the path of the program under test.
"""
import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time
import unittest

import test_main

# A correct register in files. A test adds a function `change` that sees each request and answer.
CLIENT = """import fcntl, json, os, sys
def perform(op):
    if op["f"] not in ("read", "write"):
        return {"type": "fail", "error": "unsupported"}
    with open("key-" + op["key"], "a+") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        file.seek(0)
        if op["f"] == "read":
            return {"type": "ok", "value": json.loads(file.read() or "null")}
        file.truncate(0)
        file.write(str(op["value"]))
        return {"type": "ok"}
def change(op, answer):
    return answer
%s
for op in map(json.loads, sys.stdin):
    print(json.dumps({"id": op["id"], **change(op, perform(op))}), flush=True)
"""
SYSTEM = {"version": 1, "name": "toy", "nodes": 1, "node": {"processes": {"idle": ["sleep", "infinity"]}},
          "client": ["python3", "-S", "client.py"], "workloads": ["register"]}
PLAN = {"version": 1, "time_limit": "1s", "load": {"concurrency": 2, "rate": 100},
        "expect": {"operations": 1}}
PASSWORD = "tangerine-4711"
KEY = "marmalade-0815"
SECRETS = {"password": {"secret": True, "env": "TOY_PASSWORD"}, "key": {"secret": True, "file": "key.txt"}}


class FolderTest(unittest.TestCase):
    def setUp(self):
        self.top = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.folder = self.top / "toy"
        self.stored = self.top / "store" / "latest"
        # Use this interpreter, because python3 on PATH may be a slow wrapper.
        self.environment = {**os.environ, "PATH": os.path.dirname(sys.executable) + ":" + os.environ["PATH"],
                            "ORDEAL_VERBOSE": "1"}

    def write(self, name, text):
        file = self.folder / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(text.encode())
        return file

    def describe(self, code="", plan=(), **keys):
        self.write("system.yaml", json.dumps({**SYSTEM, **keys}))
        self.write("client.py", CLIENT % code)
        (self.top / "plan.yaml").write_text(json.dumps({**PLAN, **dict(plan)}))

    def start(self, *arguments):
        command = ["setpriv", "--pdeathsig", "KILL", os.path.abspath(os.environ["ORDEAL"]), *arguments]
        process = subprocess.Popen(command, cwd=self.top, env=self.environment, stdin=subprocess.DEVNULL,
                                   stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.enterContext(process)
        self.addCleanup(process.kill)
        return process

    def start_run(self, *flags):
        return self.start("run", "--system", self.folder.name, "--plan", "plan.yaml", *flags)

    def finish(self, process, code, *phrases):
        output = process.communicate(timeout=120)[0]
        self.assertEqual(process.returncode, code, output)
        for phrase in phrases:
            self.assertIn(phrase, output)
        return output

    def read_until(self, process, phrase):
        self.assertTrue(any(phrase in line for line in process.stdout), phrase)


class Deletes(FolderTest):
    # It answers a delete, and does nothing.
    KEEPS = """real_perform = perform
def perform(op):
    return {"type": "ok"} if op["f"] == "write" and op["value"] is None else real_perform(op)"""
    STORES_NULL = """def change(op, answer):
    return {"type": "ok", "value": "None"} if os.path.exists("null") and op["f"] == "read" else answer
def perform(op):
    if op["f"] == "write" and op["value"] is None:
        open("null", "w").close()
    return {"type": "ok", "value": None} if op["f"] != "cas" else {"type": "fail", "error": "mismatch"}"""

    def test_a_client_gets_them_only_if_its_system_says_so(self):
        self.describe(self.KEEPS)
        self.finish(self.start_run(), 0, "deletes, because system.yaml does not have `deletes: true`")
        self.describe(self.KEEPS, deletes=True)
        self.finish(self.start_run(), 1, "although the key had been deleted")

    def test_a_mix_cannot_force_them(self):
        self.describe(plan={"workload": {"name": "register", "mix": {"read": 1, "delete": 1}}})
        self.finish(self.start_run(), 254, "lacks `deletes: true`")

    def test_a_client_that_stores_the_null_is_refused(self):
        self.describe(self.STORES_NULL, deletes=True)
        self.finish(self.start_run(), 254, "a key that it had deleted")


class Secrets(FolderTest):
    def setUp(self):
        super().setUp()
        self.write("key.txt", KEY + "\r\n")
        self.write("copy.conf", f"password={PASSWORD}\n")
        self.write(".env", "OTHER=quince-1234\n")
        self.environment["TOY_PASSWORD"] = PASSWORD

    def describe_talkative(self, last_command, **keys):
        """Nodes and clients repeat the secrets wherever they can."""
        code = f"""def change(op, answer):
    given = os.environ["TOY_PASSWORD"] + " " + sys.argv[1]
    assert given == "{PASSWORD} {KEY}"
    print("login", given, file=sys.stderr)
    failed = op["f"] == "read" and op["id"] % 3 == 0
    return {{"type": "fail", "error": {{"login": given}}}} if failed else answer"""
        node = {"files": {"{{data}}/db.conf": "{{password}} {{key}}\n"}, "logs": ["{{data}}/db.conf"],
                "version": ["echo", "1.0 {{password}}"],
                "before_first_start": [{"run": ["echo", "{{key}}"]}],
                "processes": {"db": ["sh", "-c", "stat -c %a db.conf; cat db.conf; " + last_command]}}
        self.describe(code, options=SECRETS, node=node, client=[*SYSTEM["client"], "{{key}}"], **keys)

    def assert_nowhere(self, output=""):
        files = [file for file in (self.top / "store").rglob("*") if file.is_file()]
        self.assertIn("db.log", [file.name for file in files])
        for secret in PASSWORD, KEY, "quince-1234":
            self.assertNotIn(secret, output)
            self.assertEqual([file for file in files if secret.encode() in file.read_bytes()], [])

    def test_a_run_stores_and_prints_no_secret(self):
        self.describe_talkative("exec sleep infinity")
        self.environment["TOY_PASSWORD"] = "outranked"
        self.assert_nowhere(self.finish(self.start_run("--set", "password=" + PASSWORD), 0))
        self.assertEqual((self.stored / "nodes/n1/db.log").read_text(), "600\n*** ***\n")
        for name in "nodes/n1/db.conf", "nodes/clients/client-1.log", "history.jsonl":
            self.assertIn("*** ***", (self.stored / name).read_text())
        self.assertIn("password=***", (self.stored / "run.json").read_text())
        self.assertFalse((self.stored / "system/key.txt").exists())

    def test_the_names_of_files_hold_no_secret(self):
        event = {"when": "file-call", "call": "write", "for": "100ms", "fault": "pause", "target": "n1"}
        self.describe_talkative("while sleep 0.1; do echo > {{password}}.idx; done",
                                plan={"time_limit": "2s", "faults": {"events": [event]}})
        self.assert_nowhere(self.finish(self.start_run(), 0, "at write ***.idx"))
        self.assertNotIn("tangerine", (self.stored / "file-calls.jsonl").read_text())

    def test_checkers_see_the_history_without_masks(self):
        self.write("generate.py", f"""import json, os
for _ in range(int(os.environ["ORDEAL_COUNT"])):
    print(json.dumps({{"f": "echo", "key": "{PASSWORD}", "value": 2**70}}))
print(json.dumps({{"f": "echo", "key": "{PASSWORD}", "value": 2**70, "final": True}}))""")
        self.write("check.py", f"""import json, sys
done = [op for op in map(json.loads, sys.stdin) if op["type"] == "ok" and op["f"] == "echo"]
right = done and all(op["value"] == [{len(PASSWORD)}, op["key"], 2**70 + 1] for op in done)
right = right and len(done[0]["key"]) == {len(PASSWORD)}
print(json.dumps({{"verdict": "valid" if right else "invalid", "unchecked": [done[0]["key"]]}}))""")
        code = """def change(op, answer):
    if op["f"] != "echo":
        return answer
    return {"type": "ok", "value": [len(op["key"]), op["key"], op["value"] + 1]}"""
        programs = {role: ["python3", "-S", role + ".py"] for role in ("generate", "check")}
        self.describe(code, {"workload": {"name": "echoes"}}, options=SECRETS, workloads={"echoes": programs})
        self.assertNotIn(PASSWORD, self.finish(self.start_run(), 0, "not checked: ***"))
        self.assertNotIn(PASSWORD, (self.stored / "history.jsonl").read_text())
        self.finish(self.start("check", "store/latest", "--system", "toy"), 2, "its masks may be the cause")

    def test_the_message_of_a_failed_start_has_no_secret(self):
        self.describe_talkative("exit 3", plan={"time_limit": "60s"})
        self.write("client.py", CLIENT % 'change = lambda op, answer: {"type": "fail", "error": sys.argv[1]}')
        self.assert_nowhere(self.finish(self.start_run(), 254, "failed to start on n1", "*** ***"))

    def test_a_killed_run_leaves_no_secret(self):
        self.describe_talkative("exec sleep infinity", plan={"time_limit": "60s"})
        process = self.start_run()
        self.read_until(process, "load begins")
        self.assertTrue((self.stored / ".work").exists())
        process.kill()
        deadline = time.monotonic() + 60
        while (self.stored / ".work").exists() and time.monotonic() < deadline:
            time.sleep(0.05)
        self.assert_nowhere()
        # As after a crash of the machine, which leaves the work folder to the next run.
        work = self.stored.resolve() / ".work"
        work.mkdir()
        (work / "task.json").write_text(PASSWORD)
        self.describe()
        self.finish(self.start_run(), 0)
        self.assertFalse(work.exists())

    def test_files_that_are_stored_cannot_set_a_secret(self):
        self.describe(options=SECRETS, plan={"system": {"folder": "toy", "password": PASSWORD}})
        experiment = {"version": 1, "name": "toy", "question": "Valid?", "plan": {"system": "toy"},
                      "checks": [{"measure": "p50", "most": "1s"}]}
        (self.top / "experiment.yaml").write_text(json.dumps(experiment))
        for arguments in (["run", "--plan", "plan.yaml"],
                          ["experiment", "experiment.yaml", "--set", "password=" + PASSWORD]):
            self.assertNotIn(PASSWORD, self.finish(self.start(*arguments), 254, "secret option 'password'"))
        self.assertFalse((self.top / "store").exists())

    def test_a_missing_secret_is_named_with_its_source(self):
        self.describe(options=SECRETS)
        self.environment["TOY_PASSWORD"] = ""
        self.finish(self.start_run("--dry-run"), 254, "environment variable TOY_PASSWORD")


class Variables(FolderTest):
    def test_other_users_cannot_read_a_found_credential_during_the_run(self):
        self.describe('assert os.stat("..").st_mode & 0o077 == 0')
        self.write(".env", f"DB_PASSWORD={PASSWORD}\n")
        self.finish(self.start_run(), 0)

    def run_printers(self, code=0, *phrases, **keys):
        """Returns the variables that the node and the client program have."""
        self.environment |= {"JOB_WORD": "quince", "TOY_MODE": "fast", "TOY_HOME": "/opt/toy", "TZ": "UTC"}
        script = "env; exit 3" if code else "env; exec sleep 99"
        self.describe('print(*os.environ, sep="=\\n", end="=\\n", file=sys.stderr)  # TOY_MODE',
                      node={"processes": {"db": ["sh", "-c", script]}}, **keys)
        self.output = self.finish(self.start_run(), code, *phrases)
        logs = [(self.stored / "nodes" / name).read_text() for name in ("n1/db.log", "clients/client-1.log")
                if not code]
        return [{line.split("=")[0] for line in log.splitlines()} for log in logs]

    def test_programs_get_only_the_usual_variables(self):
        for names in self.run_printers(0, "add `pass_environment: [TOY_MODE]`"):
            self.assertEqual(names & {"PATH", "TZ", "JOB_WORD", "TOY_MODE", "ORDEAL_VERBOSE"}, {"PATH", "TZ"})

    def test_the_system_names_further_ones(self):
        for names in self.run_printers(pass_environment=["TOY_*"]):
            self.assertEqual(names & {"JOB_WORD", "TOY_MODE", "TOY_HOME"}, {"TOY_MODE", "TOY_HOME"})
        self.assertNotIn("pass_environment", self.output)

    def test_a_failed_start_names_the_search_paths(self):
        self.write("refuse.py", CLIENT % 'change = lambda op, answer: {"type": "fail", "error": "refused"}')
        self.run_printers(254, "TOY_HOME", "why the start has failed", client=["python3", "-S", "refuse.py"])

    def test_a_value_in_the_list_is_refused(self):
        self.describe(pass_environment=["MODE=fast"])
        self.finish(self.start_run("--dry-run"), 254, "pass_environment takes only names")


class Folders(FolderTest):
    def test_an_untidy_folder_runs_and_the_store_keeps_only_what_it_should(self):
        self.folder = self.top / "my db é"
        script = 'stat -c %a key; echo "{{greeting}}" {{{{.Level}}; cat {{folder}}/.env; exec sleep infinity'
        node = {"files": {"{{data}}/key": {"text": "k", "mode": "0400"}}, "stop": "sigterm",
                "processes": {"db": ["sh", "-c", script]}, "version": "cat {{folder}}/build/version"}
        self.describe(node=node, options={"greeting": "hi", "token": "none"}, client="./lib/client",
                      needs={"{{folder}}/build/version": "run make"})
        self.write("src/client", "#!/bin/sh\ncat build/version >&2\nexec python3 -S client.py\n").chmod(0o755)
        (self.folder / "lib").symlink_to("src")
        (self.folder / ".#client.py").symlink_to("nowhere")
        (self.folder / "system.yaml").rename(self.folder / "system.yml")
        for name, text in {".env": "private\n", ".git/HEAD": "", "build/version": "toy 2.5\n",
                           ".ordealignore": "build/\r\n", "large.bin": "x" * 21_000_000}.items():
            self.write(name, text)
        greeting = "$(touch MARK); `touch MARK` \"'"
        run = self.start("run", "--system", self.folder.name, "--nemesis", "none", "--concurrency", "2",
                         "--time-limit", "1", "--set", "greeting=" + greeting, "--set", "token=x")
        self.finish(run, 0, "21 MB are 'large.bin'")
        self.assertIn("token=***", (self.stored / "run.json").read_text())
        self.assertEqual((self.stored / "nodes/n1/db.log").read_text(),
                         "400\n" + greeting + " {{.Level}}\nprivate\n")
        self.assertEqual((self.stored / "nodes/clients/client-1.log").read_text(), "toy 2.5\n")
        self.assertIn("toy 2.5", (self.stored / "run.json").read_text())
        kept = {file.name for file in (self.stored / "system").iterdir()}
        self.assertEqual(kept & {".env", ".git", "build", "lib", "system.yml"}, {"lib", "system.yml"})
        self.assertFalse((self.stored / ".work").exists())

    def test_a_value_in_needs_is_not_executed(self):
        self.describe(options={"binary": "sleep"},
                      needs={"{{binary}}": "first:\ninstall {{binary}}",
                             "test -x '{{binary}}' -o -n '{{binary}}'": "?"})
        self.finish(self.start_run("--dry-run", "--set", "binary=echo '$(touch MARK)"), 255,
                    "is missing: first:\ninstall echo")
        self.assertFalse((self.top / "MARK").exists())
        program = self.write("my tools/db", "")
        self.finish(self.start_run("--dry-run", "--set", f"binary={program}"), 0)

    def test_a_client_that_cannot_be_executed_is_refused_before_the_start(self):
        self.describe(client=["{{folder}}/client.sh"])
        self.finish(self.start_run("--dry-run"), 254, "client.sh, which does not exist")
        script = self.write("client.sh", "#!/bin/sh\r\ncat\r\n")
        self.finish(self.start_run("--dry-run"), 254, "chmod +x")
        script.chmod(0o755)
        self.finish(self.start_run("--dry-run"), 254, "carriage return")

    def test_the_system_file_names_its_folder(self):
        self.describe()
        self.finish(self.start("run", "--system", "toy/system.yaml", "--nemesis", "none", "--dry-run"), 0)


class Starting(FolderTest):
    REFUSED = 'change = lambda op, answer: {"type": "fail", "error": "refused \\x1b[31m"}'

    def test_a_setup_that_fails_is_shown_and_can_be_interrupted(self):
        self.describe(self.REFUSED)
        process = self.start_run()
        self.read_until(process, "the last answer: refused")
        process.send_signal(signal.SIGINT)
        self.finish(process, 2, "interrupted while setting up toy")

    def test_a_setup_moves_on_from_a_standby(self):
        self.describe('''def change(op, answer):
    if op["f"] != "setup":
        return answer
    return {"type": "fail", "error": "not_leader: read-only"} if op["node"] == "n1" else {"type": "ok"}''',
                      nodes=2, start_timeout="10s")
        self.finish(self.start_run(), 0)

    def test_a_plan_of_the_system_has_faults_unless_it_says_otherwise(self):
        for faults, has_rounds in ({}, True), ({"faults": {}}, False):
            self.write("client.py", CLIENT % "")
            self.write("system.yaml", json.dumps({**SYSTEM, "plan": {"load": {"rate": 20}, **faults}}))
            process = self.start("run", "--system", "toy", "--dry-run", "--only", "kill*")
            self.finish(process, 0 if has_rounds else 254, "" if has_rounds else "has no rounds")

    def test_a_plan_of_commands_keeps_their_faults(self):
        system = {"version": 1, "name": "toy", "node": SYSTEM["node"], "plan": {"load": {"rate": 5}},
                  "commands": {"write": 'echo "$MARK" >> marks', "read": "cat marks"}}
        self.write("system.yaml", json.dumps(system))
        process = self.start("run", "--system", "toy", "--dry-run", "--only", "?")
        self.assertNotIn("leader", self.finish(process, 254, "kill one"))

    def test_the_system_sets_the_time_for_its_setup_and_its_first_answer(self):
        self.describe(self.REFUSED, start_timeout="2s")
        self.finish(self.start_run(), 255, "could not be set up within 2")
        self.describe(self.REFUSED + ' if op["f"] == "read" else answer', start_timeout="2s",
                      name="toy\x1b[31m")
        output = self.finish(self.start_run(), 2, "no operation was answered within 2")
        self.assertNotIn("\x1b", output)

    def test_a_crash_is_quoted_by_its_message_and_not_by_its_stack(self):
        for words, stack in (("panic: index 7", "\n\ngoroutine 1 [running]:\nmain.main()\n\tmain.go:8 +0x1d"),
                             ("a.c:12: load: Assertion `header' failed.", "\nSIGABRT: abort\n\ngs     0x0"),
                             ("thread 'main' panicked at a.rs:1:1:", "\nno header\nnote: run with BACKTRACE"),
                             ("java.io.EOFException", "\n\tat Log.read(Log.java:8)\n\t... 3 more")):
            self.write("trace", words + stack + "\n")
            self.describe(node={"processes": {"db": ["sh", "-c", "cat {{folder}}/trace; exit 2"]}})
            self.assertIn("db: " + words, self.start_run().communicate(timeout=120)[0])

    def test_a_client_that_never_flushes_is_told_so(self):
        self.describe(client=["sh", "-c", "python3 -S client.py | sort"])
        self.finish(self.start_run(), 254, "answers only when its input ends", "flush")

    def test_retry_takes_a_refused_request_to_the_next_node(self):
        code = """ask = perform
perform = lambda op: ask(op) if op["node"] == "n1" else {"type": "fail", "error": "not the primary"}"""
        self.describe(code, nodes=2, passive_nodes=["n2"], plan={"client": {"retry": True}})
        self.finish(self.start_run(), 0, "not checked: the data on n2")
        history = (self.stored / "history.jsonl").read_text()
        self.assertIn('"attempt":2', history)
        load = [op for op in map(json.loads, history.splitlines()) if not op.get("examiner")]
        self.assertEqual([op for op in load if op["type"] == "fail" and op["error"] != "mismatch"], [])

    def test_a_leader_that_outlasts_every_fault_is_pointed_out(self):
        code = """def change(op, answer):
    return {"type": "ok", "value": 1 if op["node"] == "n1" else None} if op["f"] == "status" else answer"""
        pause = {"at": "100ms", "for": "200ms", "fault": "pause", "target": "n1"}
        self.describe(code, nodes=2, plan={"time_limit": "2s", "faults": {"events": [pause]}})
        lines = ("not checked: failover, because the leader never changed from n1",
                 "not checked: compare-and-set")
        self.finish(self.start_run(), 0, *lines)
        self.finish(self.start("check", "store/latest"), 0, *lines)
        stored = json.loads((self.stored / "verdict.json").read_text())["unchecked"]
        self.assertLessEqual({"no-cas", "no-deletes", "no-failover"}, {entry["code"] for entry in stored})
        self.assertIn('data-testid="unchecked">failover', (self.stored / "report.html").read_text())


class StoredCopy(FolderTest):
    def test_a_check_without_it_may_only_confirm_the_verdict(self):
        self.describe()
        self.finish(self.start_run(), 0)
        (self.stored / "system/system.yaml").unlink()
        self.finish(self.start("check", "store/latest"), 0, "the system's own time limits")
        record = self.stored / "verdict.json"
        record.write_text(json.dumps({**json.loads(record.read_text()), "verdict": "invalid"}))
        self.finish(self.start("check", "store/latest"), 254, "system/system.yaml")


if __name__ == "__main__":
    test_main.main()
