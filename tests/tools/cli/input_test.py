"""The `ordeal` program on what people type and save, and its output for CI.

The environment variable ORDEAL is the path of the program. The class RealRun starts real nodes.
"""
import gzip
import json
import lzma
import os
import pathlib
import resource
import shutil
import signal
import socket
import subprocess
import tempfile
import unittest
import xml.etree.ElementTree as ElementTree

import test_main

ORDEAL = os.path.abspath(os.environ["ORDEAL"])
REFUSED = 254
PLAN = """\
version: 1
name: small
nodes: 3
time_limit: 2s
load:
  rate: 100
faults:
  events:
    - {at: 500ms, for: 500ms, fault: pause, target: n2}
"""
EXPERIMENT = """\
version: 1
name: quick
question: Are most requests served?
plan: {nodes: 3, time_limit: 1s, load: {concurrency: 2, rate: 50}}
runs: {sim: 6}
checks:
  - {measure: served, least: 50%}
"""


def history(last_read=4):
    """Two writes and a read, each by a process of its own. Reading 3 is stale."""
    events = []
    operations = [("write", 3, 3), ("write", 4, 4), ("read", None, last_read)]
    for process, (f, asked, answered) in enumerate(operations):
        for kind, value in (("invoke", asked), ("ok", answered)):
            events.append({"index": len(events), "time": len(events) * 500_000_000, "process": process,
                           "type": kind, "f": f, "key": "k", "value": value})
    return events


def lines(events, **options):
    return "".join(json.dumps(event, **options) + "\n" for event in events)


def renamed(events, old, new, where=lambda event: True):
    return [{new if name == old and where(event) else name: value for name, value in event.items()}
            for event in events]


def saved_forms(text):
    yield "byte order mark", text.encode("utf-8-sig")
    yield "CRLF", text.replace("\n", "\r\n").encode()
    yield "CR", text.replace("\n", "\r").encode()
    yield "UTF-16", text.replace("\n", "\r\n").encode("utf-16")
    yield "UTF-16 without a mark", text.encode("utf-16-be")
    yield "no last line end", text.rstrip("\n").encode()
    yield "blanks at line ends", text.replace("\n", " \t\n").encode()


def cap_memory():
    resource.setrlimit(resource.RLIMIT_AS, (10**9, 10**9))


class Case(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.write("plan.yaml", PLAN)

    def write(self, name, content):
        (self.folder / name).write_bytes(content if isinstance(content, bytes) else content.encode())
        return name

    def ordeal(self, *words, code=0, says="", **options):
        done = subprocess.run([ORDEAL, *words], cwd=self.folder, capture_output=True, text=True, **options)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        self.assertIn(says, done.stdout + done.stderr)
        return done

    def results(self, *words, code):
        """The JSON document and the JUnit test cases of a command."""
        document = json.loads(self.ordeal(*words, "--json", "--junit", "out/r.xml", code=code).stdout)
        self.assertEqual((document["command"], document["exit_code"]), (words[0], code))
        suite = ElementTree.parse(self.folder / "out/r.xml").getroot()[0]
        for count, path in (("tests", "testcase"), ("failures", "*/failure"), ("errors", "*/error")):
            self.assertEqual(int(suite.get(count)), len(suite.findall(path)))
        return document, [(case.get("name"), case[0].tag) for case in suite]


class Flags(Case):
    def plan_of(self, *words):
        return self.ordeal("sim", *words, "--no-store", "--verbose").stdout

    def test_a_plan_file_may_follow_a_flag_that_takes_several_values(self):
        self.assertIn('name: "small"', self.plan_of("--plant", "none", "plan.yaml"))
        self.ordeal("sim", "--set", "a=b", "plan.yaml", "--plan", "quick", code=REFUSED,
                    says="both name a plan")

    def test_a_leading_zero_is_decimal(self):
        printed = self.plan_of("plan.yaml", "--seed", "0017", "--rate", "0120")
        self.assertIn("seed 17:", printed)
        self.assertIn("rate: 120", printed)

    def test_limits_take_units(self):
        self.ordeal("check", self.write("h", lines(history())), "--seconds", "1m", "--memory", "1GiB")
        self.ordeal("check", "h", "--memory", "5KiB", code=REFUSED, says="--memory")

    def test_an_empty_value_never_selects_the_default(self):
        for words in (["run", "--dry-run", "--system"], ["run", "--dry-run", "--plan"], ["sim", "--protocol"],
                      ["sim", "--workload"], ["sim", "--time-limit"], ["check", "h", "--model"],
                      ["check", "h", "--format"]):
            self.ordeal(*words, "", code=REFUSED, says=f"{words[-1]}: is empty")

    def test_an_unusable_store_is_a_wrong_argument_of_every_command(self):
        experiment = ["experiment", self.write("e.yaml", EXPERIMENT), "--env", "sim"]
        for words in (["sim", "plan.yaml"], ["sim", "plan.yaml", "--seeds", "1..2", "--shard", "1/2"],
                      experiment, [*experiment, "--shard", "1/2"]):
            self.ordeal(*words, "--store", "plan.yaml/store", code=REFUSED, says="plan.yaml/store")

    def test_the_simulator_refuses_an_external_system(self):
        self.ordeal("sim", "--system", "etcd", "--seeds", "1..2", code=REFUSED, says="only Ordeal's built-in")

    def test_keys_follow_the_clients_unless_the_plan_names_them(self):
        self.assertIn("keys: 11", self.plan_of("plan.yaml", "--concurrency", "41"))
        self.write("keys.yaml", PLAN + "workload: {keys: 8}\n")
        self.ordeal("sim", "keys.yaml", "--concurrency", "41", code=REFUSED, says="Raise workload.keys")

    def test_what_newcomers_type(self):
        self.assertEqual(self.ordeal("help", "sim").stdout, self.ordeal("sim", "--help").stdout)
        self.ordeal("help", says="Exit codes")
        self.ordeal("list", "plans", says="\npartition ")
        self.ordeal("list", "systems", says="\netcd ")
        self.ordeal("run", self.write("bad.yaml", "version: 7"), code=REFUSED, says="bad.yaml:1: version")
        self.ordeal("sim", "plan.yaml", "--plan", "quick", code=REFUSED, says="both name a plan")
        self.ordeal("check", "-", input=lines(history(3)), code=1)
        self.write("stale", lines(history(3)))
        self.ordeal("check", "stale", "--model", "linearizable", "--minimize", "small", code=1)
        self.ordeal("check", "small", code=1)

    def test_a_mistyped_word_gets_the_nearest(self):
        for words, meant in ((["run", "--concurency", "5"], "--concurrency"), (["chek"], "check"),
                             (["sim", "--no_store"], "--no-store"), (["list", "modles"], "models"),
                             (["run", "partiton"], "partition"), (["run", "--system", "ectd"], "etcd"),
                             (["run", "--env", "dockr"], "docker"), (["claims", "lits"], "list"),
                             (["check", "h", "--model", "regster"], "register"),
                             (["check", "h", "--format", "jsnol"], "jsonl")):
            self.ordeal(*words, code=REFUSED, says=f"Did you mean '{meant}'?")

    def test_escapes_do_not_reach_the_terminal(self):
        self.write("key.yaml", 'version: 1\n"\\e[2J": 1')
        for words in (["sim", "key.yaml"], ["\x1b[2J"], ["sim", "--\x1b[2J"], ["check", "\x1b[2J"],
                      ["sim", "plan.yaml", "--name", "\x1b[2J"], ["sim", "--plant", "\x1b[2J"]):
            self.assertNotIn("\x1b", self.ordeal(*words, code=REFUSED, says="\\x1b[2J").stderr)


class Manual(Case):
    def test_help_and_lists_give_the_path_of_a_page_that_they_name(self):
        page = pathlib.Path(__file__).resolve().parents[3] / "docs/formats/plan.md"
        self.ordeal("run", "--help", says=f"\nManual: {page}\n")
        self.ordeal("list", "events", says=f"\nManual: {page}\n")

    def test_an_error_keeps_the_words_of_the_user(self):
        error = self.ordeal("check", "docs/limits.md", code=REFUSED).stderr
        self.assertRegex(error, r"\Aordeal check: .*(?<!/)docs/limits.md.*\nManual: /.*/docs/limits.md\n\Z")
        for name in ("docs/mine.md", "my/docs/limits.md", "docs/../README.md"):
            self.assertNotIn("Manual:", self.ordeal("check", name, code=REFUSED, says=name).stderr)

    def test_an_installed_program_finds_its_own_manual(self):
        (self.folder / "bin").mkdir()
        program = shutil.copy(ORDEAL, self.folder / "bin")
        self.assertNotIn("Manual:", subprocess.check_output([program, "--help"], text=True))
        for folder in ("docs", "share/doc/ordeal/docs"):  # of the archive and of the package
            page = self.folder.resolve() / folder / "getting-started.md"
            page.parent.mkdir(parents=True)
            page.touch()
            self.assertIn(f"\nManual: {page}\n", subprocess.check_output([program, "--help"], text=True))


class Files(Case):
    def test_a_plan_means_the_same_however_it_is_saved(self):
        def trace(content):
            printed = self.ordeal("sim", self.write("p.yaml", content), "--no-store").stdout
            return printed.split(" trace ")[1][:16]

        expected = trace(PLAN)
        for name, content in [*saved_forms(PLAN), ("units", PLAN.replace("500ms", "0.5 sec"))]:
            self.assertEqual(trace(content), expected, name)

    def test_an_experiment_means_the_same_however_it_is_saved(self):
        def plans(content):
            self.write("e.yaml", content)
            printed = self.ordeal("experiment", "e.yaml", "--env", "sim", "--dry-run").stdout
            return printed.split(", about")[0]

        expected = plans(EXPERIMENT)
        for name, content in [*saved_forms(EXPERIMENT), ("empty section", EXPERIMENT + "controls:\n---\n")]:
            self.assertEqual(plans(content), expected, name)

    def test_a_history_means_the_same_however_it_is_written(self):
        changes = {
            "names": lambda e: {**e, "process": f"worker-{e['process']}", "node": "db-a"},
            "from 1": lambda e: {**e, "index": e["index"] + 1},
            "seconds": lambda e: {**e, "time": 1_700_000_000 + e["index"] / 2},
            "ISO 8601": lambda e: {**e, "time": f"2024-03-01T00:00:0{e['index']}.5Z"},
        }
        for read, code in ((4, 0), (3, 1)):
            events = history(read)
            forms = [*saved_forms(lines(events)), ("indented", lines(events, indent=2)),
                     ("gzip of UTF-16", gzip.compress(lines(events).encode("utf-16")))]
            for name, change in changes.items():
                forms += [(name, lines(map(change, events))), (name, json.dumps([change(e) for e in events]))]
            for name, content in forms:
                with self.subTest(name):
                    self.ordeal("check", self.write("h", content), code=code, says="3 operations")

    def test_times_with_offsets_order_the_logs_of_several_clients(self):
        def clients(read_at):
            times = ["2024-02-29T23:59:57Z", "2024-02-29T23:59:58Z", "2024-03-01 01:00:01+01:00",
                     "2024-03-01T01:00:02,5+0100", read_at + "1-05:00", read_at + "2-05:00"]
            events = [{**event, "time": time} for event, time in zip(history(3), times)]
            return self.write("h", lines({k: v for k, v in e.items() if k != "index"} for e in events))

        self.ordeal("check", clients("2024-02-29T18:59:59."), code=0)
        self.ordeal("check", clients("2024-02-29T19:00:03."), code=1)

    def test_a_named_client_goes_on_after_a_timeout(self):
        events = [{**event, "process": "alice"} for event in history()]
        events[1]["type"] = "info"
        self.ordeal("check", self.write("h", lines(events)), says='"alice" is p0, "alice" is p1')

    def test_a_lost_line_is_noticed_in_any_layout(self):
        events = history(3)
        del events[2:4]
        self.write("h", lines(events, indent=1))
        self.ordeal("check", "h", says="the events that the index skips, 2 in all")

    def test_other_compression_is_named(self):
        self.write("h", lzma.compress(b"{}"))
        self.ordeal("check", "h", code=REFUSED, says="xz -dc FILE | ordeal check -")

    def test_a_misnamed_member_is_not_read_as_null(self):
        for events, says in (
            (renamed(history(3), "value", "payload"),
             'line 1: this write has no "value", but it has "payload"'),
            (renamed(history(), "value", "got", lambda e: e["f"] == "read"),
             'line 6: this read has no "value"'),
            (renamed(history(), "key", "Key"), 'has no "key", but it has "Key"'),
        ):
            self.ordeal("check", self.write("h", lines(events)), code=REFUSED, says=says)
        self.write("h", "{:process 0 :type :invoke :f :write :val 1}\n")
        self.ordeal("check", "h", code=REFUSED, says='but it has "val"')

    def test_a_null_that_is_left_out_is_still_null(self):
        events = [{**event, "client": 3} for event in history(None)]
        events[5]["latency"] = 250
        del events[5]["value"]
        self.ordeal("check", self.write("h", lines(events)), code=1)

    def test_a_latency_that_equals_a_written_value_is_no_answer(self):
        events = [{**event, "latency": 4} if event["type"] == "ok" else event for event in history(None)]
        self.ordeal("check", self.write("h", lines(events)), code=1)

    def test_a_history_without_a_success_says_so(self):
        events = [{**e, "type": "info"} if e["type"] == "ok" else e for e in history(None)]
        self.ordeal("check", self.write("h", lines(events)), code=2,
                    says="none of the 3 operations succeeded")

    def test_a_run_that_was_copied_in_part_is_vacuous(self):
        self.ordeal("sim", "plan.yaml")
        self.ordeal("check", "store/latest")
        file = self.folder / "store/latest/history.jsonl"
        file.write_text("".join(file.read_text().splitlines(keepends=True)[:50]))
        self.ordeal("check", "store/latest", code=2, says="the history is incomplete")


class Limits(Case):
    def setUp(self):
        super().setUp()
        if subprocess.run([ORDEAL, "--version"], preexec_fn=cap_memory, capture_output=True).returncode != 0:
            self.skipTest("skipped: a build with sanitizers cannot start under a memory cap")

    def test_yaml_beyond_a_limit_is_refused_within_a_gigabyte(self):
        doubling = "a0: &a0 [x, x]\n" + "".join(f"a{i + 1}: &a{i + 1} [*a{i}, *a{i}]\n" for i in range(25))
        (self.folder / "system").mkdir()
        for text, says in (
            ("{version: 1},\n", "after the document"),
            ("a: &a {b: *a}", "inside its own anchor"),
            (doubling, "more than 200000 values"),
            ("a: &a " + "x" * 500_000 + "\nb: [" + "*a," * 100_000 + "]", "bytes of text"),
            ("[" * 1_000_000, "nested too deeply"),
            ("#" * (2**20 + 1), "larger than"),
        ):
            self.write("system/system.yaml", text)
            for words in (["sim", "system/system.yaml"], ["experiment", "system/system.yaml"],
                          ["run", "--dry-run", "--system", "system"]):
                self.ordeal(*words, code=REFUSED, says=says, preexec_fn=cap_memory)

    def test_an_endless_file_is_refused_within_a_gigabyte(self):
        for command in ("sim", "experiment", "check"):
            self.ordeal(command, "/dev/zero", code=REFUSED, preexec_fn=cap_memory)

    def test_an_endless_history_is_refused_within_a_gigabyte(self):
        says = f"needs more than {10**9 // 3 >> 20 << 20} bytes"
        with subprocess.Popen(["yes", "{:process 0 :type :invoke :f :read}"], stdout=subprocess.PIPE) as edn:
            self.ordeal("check", "-", stdin=edn.stdout, code=REFUSED, says=says, preexec_fn=cap_memory)

    def test_endless_white_space_is_refused_early(self):
        with subprocess.Popen(["yes", " " * 100], stdout=subprocess.PIPE) as blanks:
            self.ordeal("check", "-", stdin=blanks.stdout, code=REFUSED, says="16 MiB of white space")

    def test_a_simulation_that_cannot_fit_is_refused(self):
        for rate in ("500", "0"):
            self.ordeal("sim", "plan.yaml", "--time-limit", "24h", "--rate", rate, code=REFUSED,
                        says="Use --time-limit", preexec_fn=cap_memory)

    def test_a_check_that_never_asks_its_budget_keeps_the_memory_limit(self):
        # Keys that are lists keep the history from the shortcut for long ones.
        events = [{"index": 2 * i + done, "time": i, "process": 0, "type": ("invoke", "ok")[done], "f": "txn",
                   "value": [["w", [key], i, i] for key in range(4)]}
                  for i in range(20_000) for done in (0, 1)]
        check = ["check", self.write("h", lines(events)), "--model", "serializable"]
        self.ordeal(*check)
        self.ordeal(*check, "--memory", "16", code=2, says="the memory limit of 16 MiB was reached")


class Results(Case):
    def test_check_has_a_result_for_each_history(self):
        self.write("good", lines(history()))
        self.write("<bad> & \x1b", lines(history(3)))
        document, cases = self.results("check", "good", "<bad> & \x1b", self.write("empty", ""), code=1)
        self.assertEqual([r["verdict"] for r in document["results"]], ["valid", "invalid", "unknown"])
        self.assertEqual(document["results"][1]["details"]["operations"]["ok"], 3)
        self.assertEqual(cases, [("good", "system-out"), ("<bad> & \\x1b", "failure"), ("empty", "error")])

    def test_an_error_is_never_green(self):
        document, cases = self.results("check", self.write("good", lines(history())), "absent", code=REFUSED)
        self.assertIn("absent", document["errors"][0])
        self.assertEqual(cases, [("good", "system-out"), ("ordeal check", "error")])

    def test_junit_does_not_replace_an_input(self):
        text = lines(history())
        files = self.write("a", text), self.write("b", text)
        self.ordeal("check", "--junit", *files, code=REFUSED, says="not XML")
        self.assertEqual((self.folder / "a").read_text(), text)

    def test_a_killed_command_leaves_an_error(self):
        self.write("r.xml", "<testsuites/>")
        command = [ORDEAL, "sim", "plan.yaml", "--seeds", "1..100000", "--budget", "20", "--junit", "r.xml"]
        with subprocess.Popen(command, cwd=self.folder, stdout=subprocess.PIPE) as process:
            process.stdout.readline()
            process.kill()
        self.assertIn("did not finish", ElementTree.parse(self.folder / "r.xml").find(".//error").text)

    def test_sim(self):
        document, cases = self.results("sim", "plan.yaml", "--seed", str(2**64 - 1), code=0)
        self.assertEqual(document["results"][0]["seed"], str(2**64 - 1))
        self.assertTrue((self.folder / document["results"][0]["report"]).exists())
        self.assertEqual(cases, [("small", "system-out")])
        document, cases = self.results("sim", "plants/R5", "--seeds", "1..50", "--jobs", "1", "--no-store",
                                       code=1)
        self.assertEqual(document["results"][-1]["details"]["failed"], 1)
        seed = document["results"][-1]["seed"]
        self.assertEqual(cases, [(f"seed {seed}", "failure"), ("seeds 1..50", "failure")])

    def test_experiment(self):
        for bound, code, verdict in (("least", 0, "supported"), ("most", 1, "refuted")):
            self.write("e.yaml", EXPERIMENT.replace("least", bound))
            document, cases = self.results("experiment", "e.yaml", "--env", "sim", code=code)
            self.assertEqual(document["results"][0]["verdict"], verdict)
            self.assertEqual(cases, [("quick", "failure" if code else "system-out")])


class RealRun(Case):
    RUN = ["run", "--nodes", "1", "--nemesis", "none", "--time-limit", "2", "--rate", "100"]

    def start(self, **options):
        """Returns when the run has a folder in the store."""
        process = subprocess.Popen([ORDEAL, *self.RUN], cwd=self.folder, stdout=subprocess.PIPE,
                                   stderr=subprocess.DEVNULL, text=True, **options)
        self.addCleanup(process.kill)
        self.assertTrue(any(line.startswith("store:") for line in process.stdout))
        return process

    def verdict(self):
        return json.loads((self.folder / "store/latest/verdict.json").read_text())["verdict"]

    def test_results(self):
        document, cases = self.results(*self.RUN, "--test-count", "2", "--seed", "8", code=0)
        self.assertEqual([result["seed"] for result in document["results"]], ["8", "9"])
        self.assertEqual(cases, [("default", "system-out"), ("default (2)", "system-out")])

    def test_a_dry_run_says_what_a_plan_needs_and_refuses_one_that_cannot_fit(self):
        dry = ["run", "--dry-run", "--workload", "list-append"]
        self.ordeal(*dry, says="up to 30000 operations need about")
        self.ordeal(*dry, "--time-limit", "12h", "--check-memory", "1GiB", code=REFUSED,
                    says="raise --check-memory")
        self.ordeal(*dry, "--time-limit", "24h", "--rate", "1000000", code=REFUSED, says="Use --time-limit")

    def killed_after(self, events):
        """Makes the stored run look as if its controller was killed after the events that are kept."""
        run = self.folder / "store/latest"
        info = json.loads((run / "run.json").read_text())
        kept = {name: value for name, value in info.items() if name not in ("ended", "phases", "rounds")}
        (run / "run.json").write_text(json.dumps(kept))
        (run / "verdict.json").unlink(missing_ok=True)
        (run / "history.jsonl").write_text(lines(events))

    def test_a_killed_run_has_the_verdict_of_its_complete_rounds(self):
        self.write("plan.yaml", PLAN.replace("time_limit: 2s", "time_limit: 4s")
                   + "    - {at: 2500ms, for: 500ms, fault: pause, target: n3}\n")
        self.ordeal("run", "plan.yaml")
        events = [json.loads(line) for line in (self.folder / "store/latest/history.jsonl").open()]
        kinds = [(event["f"], event["type"]) for event in events]
        faults = [i for i, kind in enumerate(kinds) if kind == ("start-pause", "invoke")]
        (self.folder / "store/latest/verdict.json").unlink()
        self.ordeal("check", "store/latest", code=2, says="the run has no verdict")
        self.killed_after(events[:faults[1] - 1])
        self.ordeal("check", "store/latest", code=2, says="controller was killed before")
        events = events[:faults[1] + 20]
        self.killed_after(events)
        self.ordeal("check", "store/latest", says="because its controller was killed at")
        self.ordeal("export", "store/latest", code=REFUSED, says="is valid")
        last = {**events[-1], "index": len(events), "process": "nemesis", "type": "invoke", "key": None}
        self.killed_after([*events, {**last, "f": "killed", "value": {"node": "n1", "how": "signal 11"}}])
        self.ordeal("check", "store/latest", code=2, says="a node ended at")
        refusal = {**last, "process": 9999, "f": "write", "key": "full", "value": "1"}
        self.killed_after([*events, refusal,
                           {**refusal, "index": len(events) + 1, "type": "fail", "error": "disk_full"}])
        self.ordeal("check", "store/latest", code=2, says="their disk is full")
        events[max(i for i in range(len(events)) if kinds[i] == ("read", "ok"))]["value"] = -1
        self.killed_after(events)
        self.ordeal("check", "store/latest", code=1)
        self.ordeal("export", "store/latest", "--output", "exported")
        self.assertTrue((self.folder / "exported/report.html").exists())

    def test_a_killed_run_does_not_pass_a_checker_that_needs_the_final_reads(self):
        self.ordeal("run", "--nodes", "3", "--workload", "bank", "--model", "bank-transfers",
                    "--nemesis", "none", "--time-limit", "2s", "--rate", "100")
        events = [json.loads(line) for line in (self.folder / "store/latest/history.jsonl").open()]
        self.killed_after(events[:next(i for i, event in enumerate(events) if event.get("final"))])
        self.ordeal("check", "store/latest", code=2, says="before its final reads were complete")

    def test_the_last_reads_of_a_killed_run_are_not_final(self):
        self.ordeal("run", "--nodes", "3", "--protocol", "crdt", "--workload", "crdt-set",
                    "--nemesis", "none", "--time-limit", "2s", "--rate", "100")
        steps = [("n1", "add", 1, 1), ("n1", "read", None, [1]), ("n2", "read", None, [])]
        events = [{"process": int(node[1]), "node": node, "f": f, "key": "k", "type": kind, "value": value}
                  for node, f, asked, answer in steps for kind, value in (("invoke", asked), ("ok", answer))]
        self.killed_after([{"index": i, "time": i, **event} for i, event in enumerate(events)])
        self.ordeal("check", "store/latest", code=2, says="verdict: unknown")

    def test_a_weak_level_checks_the_final_reads_for_lost_writes(self):
        self.ordeal("run", "--nodes", "3", "--workload", "rw-register", "--model", "read-committed",
                    "--nemesis", "none", "--time-limit", "2s", "--rate", "100")
        verdict = (self.folder / "store/latest/verdict.json").read_text()
        self.assertRegex(verdict, r"the final reads of [1-9]\d* keys show no lost write")

    def test_a_hangup_ends_a_run_unless_it_is_ignored(self):
        for handling, code in ((signal.SIG_IGN, 0), (signal.SIG_DFL, 2)):
            process = self.start(preexec_fn=lambda: signal.signal(signal.SIGHUP, handling))
            process.send_signal(signal.SIGHUP)
            process.communicate()
            self.assertEqual(process.returncode, code)

    def test_doctor_looks_for_docker_and_kubernetes_without_connecting(self):
        def doctor():
            variables = {**os.environ, "DOCKER_HOST": f"unix://{self.folder}/engine",
                         "KUBECONFIG": "absent:kube"}
            return subprocess.run([ORDEAL, "doctor"], cwd=self.folder, env=variables, capture_output=True,
                                  text=True).stdout

        self.assertRegex(doctor(), r"\nno +Docker +no socket at .*\n.*\nno +Kubernetes +no readable")
        self.write("kube", "")
        with socket.socket(socket.AF_UNIX) as engine:
            engine.bind(str(self.folder / "engine"))
            engine.listen()
            engine.setblocking(False)
            self.assertRegex(doctor(), r"\nok +Docker +socket .*\nok +Kubernetes +kubeconfig kube ")
            self.assertRaises(BlockingIOError, engine.accept)

    def test_a_closed_pipe_loses_no_verdict(self):
        process = self.start()
        process.stdout.close()
        process.wait()
        self.assertEqual(self.verdict(), "valid")
        self.assertTrue((self.folder / "store/latest/report.html").exists())


if __name__ == "__main__":
    test_main.main()
