"""Faults at file calls, and `ordeal search`, on real processes.

The environment variable ORDEAL is the path of the program under test.
"""
import json
import os
import pathlib
import select
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest

import test_main

TOY = pathlib.Path(__file__).resolve().parents[2] / "tester" / "toy"
PANTRY = pathlib.Path(__file__).resolve().parents[3] / "systems" / "pantry"
TWO_ANOMALIES = pathlib.Path(__file__).resolve().parent / "two-anomalies"
EMPTIED = {"when": "file-call", "call": "write", "file": "log", "follows": "create log", "at": "500ms"}
KILL = {"for": "100ms", "fault": "kill", "target": "that-node"}


def descendants(pid):
    found = []
    for children in pathlib.Path(f"/proc/{pid}/task").glob("*/children"):
        try:
            listed = children.read_text().split()
        except OSError:
            continue
        for child in listed:
            found += [int(child), *descendants(child)]
    return found


class ProgramTest(unittest.TestCase):
    def setUp(self):
        self.top = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.latest = self.top / "store" / "latest"

    def start(self, *arguments):
        # Use this interpreter, because python3 on PATH may be a slow wrapper.
        environment = {**os.environ, "PATH": os.path.dirname(sys.executable) + ":" + os.environ["PATH"]}
        command = ["setpriv", "--pdeathsig", "KILL", os.path.abspath(os.environ["ORDEAL"]), *arguments]
        process = subprocess.Popen(command, cwd=self.top, env=environment, stdin=subprocess.DEVNULL,
                                   stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.enterContext(process)
        self.addCleanup(process.kill)
        return process

    def ordeal(self, code, *arguments):
        process = self.start(*arguments)
        output = process.communicate(timeout=900)[0]
        if "seccomp user notification" in output:
            self.skipTest("this kernel cannot hold file calls")
        self.assertEqual(process.returncode, code, output)
        return output

    def run_plan(self, code, events, mode="plain", command="run", **keys):
        plan = {"version": 1, "time_limit": "2s", "load": {"concurrency": 2, "rate": 200},
                "system": {"folder": str(TOY), "server": "rewritten", "mode": mode},
                "workload": {"name": "set"}, "faults": {"events": events}, "expect": {"operations": 1},
                **keys}
        (self.top / "plan.yaml").write_text(json.dumps({key: value for key, value in plan.items() if value}))
        return self.ordeal(code, command, "--plan", "plan.yaml")

    def lines(self, name):
        return [json.loads(line) for line in (self.latest / name).read_text().splitlines()]

    def held_calls(self):
        return [line["value"]["file_call"] for line in self.lines("history.jsonl")
                if line.get("f") == "start-kill" and line["type"] == "ok"]


class FileCalls(ProgramTest):
    def test_the_node_dies_before_the_call_and_its_files_are_saved(self):
        # The load would last for an hour without the skip.
        event = {**EMPTIED, **KILL, "within": "3599s", "skip": True}
        self.assertIn("Lost write", self.run_plan(1, [event], "in-place", time_limit="3600s"))
        self.assertEqual([(call["call"], call["file"]) for call in self.held_calls()], [("write", "log")])
        self.assertTrue(list((self.latest / ".private/saved-data").rglob("log")))

    def test_a_correct_store_survives_and_its_calls_are_listed(self):
        self.run_plan(0, [{**EMPTIED, **KILL, "file": "copy-7", "follows": "create *"}])
        self.assertEqual([call["file"] for call in self.held_calls()], ["copy-#"])
        seen = {(line["call"], line["file"], line["follows"]) for line in self.lines("file-calls.jsonl")}
        self.assertLessEqual({("rename", "log", "create copy-#"), ("sync", ".", "rename log"),
                              ("write", "log", "rename log"), ("write", "log", "itself")}, seen)
        self.assertNotIn(("create", "log", "rename log"), seen, "O_CREAT alone creates nothing")
        self.assertFalse((self.latest / ".private/saved-data").exists())

    def test_a_call_that_never_comes_proves_nothing(self):
        event = {**EMPTIED, **KILL, "call": "mkdir"}
        self.assertIn("never fired", " ".join(self.run_plan(2, [event], time_limit="1s").split()))

    def test_a_built_in_node_is_held_too(self):
        event = {"when": "file-call", "call": "sync", "file": "*.log", **KILL}
        self.run_plan(0, [event], system=None, workload=None, nodes=3)
        self.assertEqual([call["call"] for call in self.held_calls()], ["sync"])

    def test_only_the_first_call_of_a_race_gets_its_fault(self):
        racer = {"round": 1, "race": True, "when": "file-call", "within": "5s", "skip": True, **KILL}
        events = [{**racer, "call": "mkdir"}, {**racer, "call": "write", "file": "log"},
                  {**racer, "call": "sync", "file": "log"}]
        self.run_plan(0, [], time_limit="60s", faults={"events": events, "repeat": 2})
        self.assertEqual([call["file"] for call in self.held_calls()], ["log", "log"])
        rounds = json.loads((self.latest / "run.json").read_text())["rounds"]
        self.assertEqual(["recovered" in str(each) for each in rounds], [True, True])

    def test_data_that_cannot_be_removed_is_reported(self):
        if os.geteuid() != 0:
            self.skipTest("a node needs root to mount a file system")
        folder = shutil.copytree(TOY, self.top / "toy")
        mount = 'node:\n  before_first_start:\n    - run: [mount, -m, -t, tmpfs, busy, "{{data}}/busy"]\n'
        # Otherwise the mount ends with the node.
        mount = "private_tmp: false\n" + mount
        (folder / "system.yaml").write_text((TOY / "system.yaml").read_text().replace("node:\n", mount))
        self.assertIn("cannot remove", self.run_plan(0, [], system={"folder": str(folder)}, time_limit="1s"))

    def test_the_heal_does_not_wait_for_a_node_that_crashed_under_its_fault(self):
        folder = shutil.copytree(TOY, self.top / "toy")
        (folder / "fragile.py").write_text("import time\nahead = time.time() - time.monotonic()\n"
                                           "while time.time() - time.monotonic() < ahead + 9:\n"
                                           "    time.sleep(0.05)\nraise SystemExit(3)\n")
        fragile = '  processes:\n    fragile: [python3, "{{folder}}/fragile.py"]\n'
        text = (TOY / "system.yaml").read_text()
        (folder / "system.yaml").write_text(text.replace("  processes:\n", fragile))
        jump = {"at": "200ms", "for": "1s", "fault": "clock", "shape": "jump-forward", "target": "n1"}
        self.assertIn("exit code 3", self.run_plan(1, [jump], system={"folder": str(folder)},
                                                   stop_at_violation=True))
        heals = [line["type"] for line in self.lines("history.jsonl") if line.get("f") == "stop-clock"]
        self.assertEqual(heals, ["invoke", "ok"])

    def test_mistakes_say_what_to_do(self):
        for change, advice in (({"call": "fsync"}, "sync"), ({"file": "/var/log"}, "data folder"),
                               ({"skip": True}, "Add 'within'"),
                               ({"when": "node-started"}, "when: file-call")):
            self.assertIn(advice, self.run_plan(254, [{**EMPTIED, **KILL, **change}]))
        self.assertIn("no files", self.run_plan(254, [{**EMPTIED, **KILL}], command="sim", system=None,
                                                workload=None))


class Search(ProgramTest):
    def arguments(self, mode, length):
        return ["search", "--system", str(TOY), "--set", "server=rewritten", "--set", f"mode={mode}",
                "--workload", "set", "--for", length, "--seed", "1", "--jobs", "1"]

    def loop_devices(self):
        return [file for file in pathlib.Path("/sys/block").glob("loop*/loop/backing_file")
                if self.top.name in file.read_text()]

    def wait_for(self, process, is_true):
        while not is_true():
            self.assertIsNone(process.poll())
            select.select([], [], [], 0.05)

    def kill_during_load(self, process):
        """Returns once all its processes have ended."""
        def is_loaded():
            return any(file.stat().st_size > 20_000 and not (file.parent / "verdict.json").exists()
                       for file in self.top.glob("store/search/*/*/kept/*/2*/history.jsonl"))

        self.wait_for(process, is_loaded)
        ends = [os.pidfd_open(pid) for pid in descendants(process.pid)]
        self.assertGreater(len(ends), 3)
        process.kill()
        for end in ends:
            self.assertTrue(select.select([end], [], [], 60)[0], "a process has outlived the search")
            os.close(end)


class KilledSearch(Search):
    def test_it_leaves_nothing_running(self):
        process = self.start(*self.arguments("plain", "1h"))
        self.assertTrue(any(line.startswith("page: ") for line in process.stdout))
        self.assertIn("another search is using", self.ordeal(254, *self.arguments("plain", "1h")))
        self.kill_during_load(process)
        self.assertEqual(self.loop_devices(), [])
        (records,) = self.top.glob("store/search/*/*/runs")
        (records / "000009.json").write_text("{")
        self.assertIn("remove the file", self.ordeal(254, *self.arguments("plain", "1h")))

    def test_it_outlives_a_worker(self):
        process = self.start(*self.arguments("plain", "1h"))
        self.wait_for(process, lambda: list(self.top.glob("store/search/*/*/kept/*/2*")))
        os.kill(descendants(process.pid)[0], signal.SIGKILL)
        self.wait_for(process, lambda: list(self.top.glob("store/search/*/*/runs/*.json")))
        process.send_signal(signal.SIGINT)
        output = process.communicate(timeout=120)[0]
        self.assertRegex(output, r"\d proved nothing")
        self.assertRegex(output, r"(?m)^unclear: .*worker process ended without a result")
        self.assertEqual(process.returncode, 2)

    def interrupted_after_a_fault(self, end_the_run):
        def has_healed():
            histories = self.top.glob("store/search/*/*/kept/*/2*/history.jsonl")
            return any('"type":"ok","f":"stop-' in file.read_text() for file in histories)

        process = self.start(*self.arguments("plain", "1h"))
        self.wait_for(process, has_healed)
        worker = descendants(process.pid)[0]
        end_the_run(worker)
        process.send_signal(signal.SIGINT)
        return process.communicate(timeout=120)[0]

    def test_an_interrupted_run_is_recorded_and_not_unclear_if_it_has_read_its_data(self):
        output = self.interrupted_after_a_fault(lambda worker: None)
        self.assertRegex(output, r"(?m)^No verdict in .* 1 run \(1 proved nothing\), [1-9]")
        self.assertNotIn("unclear", output)

    def test_a_run_that_skipped_its_final_reads_is_unclear(self):
        def interrupt_twice(worker):
            # Two signals of one kind may arrive as one.
            for number in signal.SIGSTOP, signal.SIGINT, signal.SIGTERM, signal.SIGCONT:
                os.kill(worker, number)

        self.assertRegex(self.interrupted_after_a_fault(interrupt_twice), r"(?m)^unclear: ")


class ShortSearch(Search):
    """The pantry acknowledges writes that are still in its buffer, so the first scene with a kill fails."""

    # A write that comes before the first read hides the loss. It hardly does so for all of these keys.
    LOAD = "plan: {workload: {name: register, keys: 32, mix: {read: 4, write: 1}}}\n"
    # One run finds the failure, two or three repeat it, and one is the control.
    RUNS_MAX = 12

    def has_ended(self):
        pages = self.top.glob("store/search/*/*/report.html")
        return (any(" leads to " in page.read_text() for page in pages)
                or len(list(self.top.glob("store/search/*/*/runs/*.json"))) >= self.RUNS_MAX)

    def test_it_finds_the_planted_bug_and_a_plan_that_repeats_it(self):
        system = shutil.copytree(PANTRY, self.top / "pantry")
        (system / "system.yaml").write_text((PANTRY / "system.yaml").read_text() + self.LOAD)
        process = self.start("search", "--system", "pantry", "--nodes", "1", "--seed", "1", "--jobs", "1")
        self.wait_for(process, self.has_ended)
        process.send_signal(signal.SIGINT)
        output = process.communicate(timeout=120)[0]
        self.assertEqual(process.returncode, 1, output)
        self.assertRegex(output, r"(?m)^1\. Killing a node leads to a (stale read|lost write)")
        (plan,) = self.top.glob("store/search/*/*/problems/1.yaml")
        self.assertEqual(plan.read_text().count("fault: "), 1, "the other scenes were not removed")
        self.ordeal(1, "run", "--plan", str(plan))
        self.ordeal(0, "run", "--plan", str(plan), "--set", "flush=always")
        shutil.copytree(plan.parents[1], self.top / "copy", symlinks=True)
        self.assertIn("the search's copy", self.ordeal(1, "run", "--plan", "copy/problems/1.yaml"))
        kept = min(self.top.glob("copy/kept/search/2*"))
        repeat = json.loads((kept / "run.json").read_text())["repeat"]
        self.assertIn(f"kept/search/{kept.name}/plan.executed.yaml", repeat)
        recheck = "search", "--system", "pantry", "--nodes", "1", "--jobs", "2", "--recheck"
        self.assertIn("has no problem 99", self.ordeal(254, *recheck, "--problem", "99"))
        self.assertRegex(self.ordeal(1, *recheck, "--problem", "1"), r"(?m)^still there: 1\. Killing a node")
        self.assertRegex(self.ordeal(0, *recheck, "--problem", "1", "--set", "flush=always"),
                         r"(?m)^fixed: 1\. Killing a node")


class Known(ProgramTest):
    def test_an_entry_accepts_one_crash_by_its_stack(self):
        folder = shutil.copytree(TOY, self.top / "toy")
        (folder / "fragile.py").write_text(
            "import os, sys\ndef recover(mark):\n"
            "    assert not os.path.exists(mark), 'started twice'\n"
            "    open(mark, 'w').close()\nrecover(sys.argv[1] + '/mark')\n"
            "os.execv(sys.executable, sys.argv[2:])\n")
        # It starts the server, so the round cannot end before the crash, however late that comes.
        server = 'python3, -BS, "{{folder}}/{{server}}.py"'
        fragile = 'python3, "{{folder}}/fragile.py", "{{data}}", ' + server
        text = (TOY / "system.yaml").read_text().replace(server, fragile)
        kill = {"round": 1, "at": "0s", "for": "100ms", "fault": "kill", "target": "n1"}
        for function, is_accepted in ("recover", True), ("compact", False):
            symptom = f"crash in fragile.{function} < *: AssertionError: started twice"
            known = json.dumps([{"round": "*", "symptom": symptom, "reason": "later"}])
            (folder / "system.yaml").write_text(f"{text}known: {known}\n")
            # The load ends at the crash, so the rest of the run proves nothing.
            output = self.run_plan(2 if is_accepted else 1, [kill], system={"folder": str(folder)},
                                   time_limit="60s", stop_at_violation=True)
            self.assertEqual("known symptoms" in " ".join(output.split()), is_accepted)

    def test_the_old_list_is_refused_with_the_entries_to_write(self):
        folder = shutil.copytree(TOY, self.top / "toy")
        with (folder / "system.yaml").open("a") as system:
            system.write("search: {known: [lost write in set after pause of leader]}\n")
        self.assertIn('- {round: "pause leader*", symptom: "lost write", reason: WHY}',
                      self.ordeal(254, "search", "--system", "toy"))

    def test_a_recheck_needs_an_earlier_search(self):
        self.assertIn("no search with a problem", self.ordeal(254, "search", "--system", TOY, "--recheck"))


class JudgedRounds(ProgramTest):
    def play(self, code, **keys):
        events = [{"round": 1, "at": "0s", "for": "100ms", "fault": "kill", "target": "one"}]
        self.run_plan(code, [], time_limit="60s", stop_at_violation=True,
                      faults={"events": events, "repeat": 3}, **keys)
        return len(json.loads((self.latest / "run.json").read_text())["rounds"])

    def test_a_wrong_set_ends_the_load_after_its_round(self):
        self.assertEqual(self.play(1, system={"folder": str(TWO_ANOMALIES)}), 1)

    def test_a_right_set_plays_all_rounds_whatever_its_additions_return(self):
        self.assertEqual(self.play(0, system={"folder": str(TWO_ANOMALIES), "bugs": "off"}), 3)


class LongSearch(Search):
    def test_a_known_anomaly_hides_no_other_of_the_same_run(self):
        output = self.ordeal(1, "search", "--system", TWO_ANOMALIES, "--for", "1s", "--rate", "30")
        self.assertRegex(output, r"Known: .* a duplicate")
        self.assertRegex(output, r"(?m)^\d\. Killing .* a lost write")

    def test_its_shards_give_one_page(self):
        shards = [self.start(*self.arguments("in-place", "3m"), "--shard", f"{i}/2", "--store", f"shard{i}")
                  for i in (1, 2)]
        for shard in shards:
            shard.communicate(timeout=900)
        self.assertRegex(self.ordeal(1, "merge", "shard1", "shard2"), r"(?m)^1\. .* leads to a lost write")
        (merged,) = self.top.glob("store/search/*/*/runs")
        runs = len(list(self.top.glob("shard?/search/*/*/runs/*.json")))
        self.assertEqual(len(list(merged.iterdir())), runs)
        self.ordeal(1, "merge", "shard1", "shard2")
        self.assertEqual(len(list(merged.iterdir())), runs, "the second merge has added runs")

    def test_it_continues_and_finds_a_plan_that_repeats(self):
        process = self.start(*self.arguments("in-place", "1h"))
        self.wait_for(process, lambda: list(self.top.glob("store/search/*/*/runs/*.json")))
        self.kill_during_load(process)
        output = self.ordeal(1, *self.arguments("in-place", "5m"), "--junit", "search.xml")
        self.assertIn("continuing: ", output)
        self.assertIn("<failure", (self.top / "search.xml").read_text())
        (plan,) = self.top.glob("store/search/*/*/problems/1.yaml")
        self.assertIn("Lost write", self.ordeal(1, "run", "--plan", str(plan)))
        self.ordeal(0, "run", "--plan", str(plan), "--nemesis", "none")
        self.assertEqual(self.loop_devices(), [])


if __name__ == "__main__":
    test_main.main()
