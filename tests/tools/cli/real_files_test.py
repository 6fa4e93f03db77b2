"""Histories that were cut by hand, slips in plans and experiments, and systems with missing programs.

The environment variable ORDEAL is the path of the program. The class Systems needs namespaces.
"""
import gzip
import json

import test_main
from input_test import EXPERIMENT, REFUSED, Case, cap_memory, history, lines


def edn(*operations):
    """Each operation is (f, asked, answered), and ends before the next begins."""
    return "".join(f"{{:type :{kind}, :process 0, :f :{f}, :value {value}}}\n"
                   for f, asked, answered in operations
                   for kind, value in (("invoke", asked), ("ok", answered)))


class Histories(Case):
    def check(self, text, *words, **expected):
        return self.ordeal("check", self.write("history", text), *words, **expected)

    def test_a_cut_history_gets_a_verdict_that_names_what_is_missing(self):
        for options in ({}, {"indent": 1}):
            self.check(lines(history()[2:], **options), says="the index skips, 2 in all")
            self.check(lines(history(3)[:2] + history(3)[4:], **options), says="the index skips, 2 in all")
            spread = [dict(event, index=100 + 7 * event["index"]) for event in history(3)]
            self.check(lines(spread, **options), code=1, says="the index has gaps")
        self.assertNotIn("index", self.check(lines(history())).stdout)

    def test_half_an_operation_and_a_falling_index_are_refused(self):
        self.check(lines(history()[3:]), code=REFUSED, says="Keep or remove both lines")
        self.check(lines(history()[2:] + history()[:2]), code=REFUSED, says="Sort the lines by index")

    def test_a_folder_may_hold_a_packed_history(self):
        for name, text in (("jsonl", lines(history(3))), ("edn", edn(("write", 1, 1), ("read", "nil", 2)))):
            (self.folder / name).mkdir()
            self.write(f"{name}/history.{name}.gz", gzip.compress(text.encode()))
            self.ordeal("check", name, code=1)

    def test_a_counter_reads_as_nil_until_the_first_addition(self):
        nil, add, two = ("read", "nil", "nil"), ("add", 2, 2), ("read", "nil", 2)
        self.check(edn(nil, add, two), "--model", "counter")
        self.check(edn(add, two, nil), "--model", "counter", code=1, says="between 2 and 2")
        self.check(edn(nil, add, nil), "--model", "counter", code=2, says="every read returned nil")

    def test_only_an_invoked_read_may_lack_its_value(self):
        append = ("txn", "[[:append 1 5]]", "[[:append 1 5]]")
        for answered, code in (("[[:r 1 [5]]]", 0), ("[[:r 1 nil]]", 1), ("[[:r 1]]", 2)):
            self.check(edn(append, ("txn", "[[:r 1]]", answered)), "--model", "strict-serializable",
                       code=code)

    def test_an_invoked_read_in_json_may_lack_its_value(self):
        steps = ("invoke", [["r", "x"], ["w", "x", 1]]), ("ok", [["r", "x", None], ["w", "x", 1]])
        self.check(lines([{"index": i, "time": i, "process": 0, "type": kind, "f": "txn", "value": value}
                          for i, (kind, value) in enumerate(steps)]), "--model", "serializable")

    def test_a_long_read_is_shown_by_the_element_in_question(self):
        adds = [("add", element, element) for element in range(40)]
        reads = [("read", "nil", [each for each in range(40) if each != lost]) for lost in (None, 3)]
        self.check(edn(*adds, *reads), "--model", "set-full", code=1, says="39 elements, without 3")

    def test_a_predicate_read_is_named(self):
        self.check(edn(("txn", "[[:w 1 5]]", "[[:w 1 5]]"),
                       ("txn", "[[:rp :odd nil]]", "[[:rp :odd {1 5}]]")),
                   "--model", "serializable", code=2, says="one of the predicates")

    def test_queries_are_minimised_but_have_no_certificate(self):
        text = edn(("txn", "[[:insert 3 7]]", "[[:insert 3 7]]"), ("txn", "[[:delete 4]]", "[[:delete 4]]"),
                   ("txn", "[[:r 3 nil] [:rp [:= 7] nil]]", "[[:r 3 7] [:rp [:= 7] {}]]"))
        self.check(text, "--model", "serializable", "--minimise", "small.jsonl", code=1, says="4 of 6 events")
        self.check(text, "--model", "serializable", "--certificate", "proof", code=REFUSED,
                   says="not available for histories of queries")
        scan = self.write("scan", edn(("txn", "[[:scan :true nil]]", "[[:scan :true {}]]")))
        self.ordeal("convert", scan, "--to", "elle-edn", "--output", "elle.edn", code=REFUSED,
                    says="Convert to edn instead")

    def test_words_of_other_languages_are_named(self):
        for word, right in (("nil", "null"), ("None", "null"), ("True", "true"), ("'a'", "double quotes")):
            self.check(lines(history()).replace("null", word), code=REFUSED, says=f"not JSON. Write {right}")


class Plans(Case):
    def experiment(self, text, *words, **expected):
        return self.ordeal("experiment", self.write("e.yaml", text), "--env", "sim", *words, **expected)

    def test_a_thousands_separator_never_splits_a_number(self):
        for rates in ("[500, 10,000]", "[1,500, 200]", "[200, 1,500]", "[2,000]"):
            self.experiment(f"{EXPERIMENT}factors: {{load.rate: {rates}}}", code=REFUSED,
                            says="is two values")
        self.experiment(EXPERIMENT + "factors: {load.rate: [100,200,300]}", "--dry-run",
                        says="load.rate = 200")

    def test_short_forms(self):
        text = EXPERIMENT.replace("{sim: 6}", "7").replace("nodes: 3", "nodes: 3, workload: set")
        self.experiment(text + "factors: {workload.keys: [3, 4]}", "--dry-run", says="14 runs")
        self.ordeal("sim", self.write("p.yaml", "version: 1\ntime_limit: 1s\nworkload: counter"),
                    "--no-store",
                    says="raft  counter closed loop")

    def test_slips_are_explained(self):
        self.experiment(EXPERIMENT.replace("least", "f: write,cas, least"), code=REFUSED,
                        says="a comma ends a value")
        for slip in (EXPERIMENT.replace("least", "label: one: two, least"), EXPERIMENT + "setup: a, b: c"):
            self.experiment(slip, code=REFUSED, says="a value contains a colon")

    def test_any_percentile(self):
        names = ["p25", "p50", "p50.0", "p95", "p99.9"]
        self.experiment(EXPERIMENT + "".join(f"  - {{measure: {name}, most: 5s}}\n" for name in names))
        run = json.loads(next(self.folder.glob("store/experiments/**/runs/*.json")).read_text())
        values = [run["values"][name] for name in ("p25", "p50", "p95", "p99.9")]
        self.assertEqual(values, sorted(set(values)))
        self.experiment(EXPERIMENT + "  - {measure: p999, most: 5s}", code=REFUSED, says="p99.9")

    def test_faults_that_nobody_timed_fit_a_short_run(self):
        plan = "version: 1\ntime_limit: 2s\nfaults: {random: {kinds: [pause]%s}}"
        self.ordeal("sim", self.write("p.yaml", plan % ""), "--no-store", "--seed", "1")
        self.ordeal("sim", self.write("p.yaml", plan % ", duration: [1s, 4s]"), code=REFUSED,
                    says="time_limit")

    def test_an_unusable_store_is_a_wrong_argument(self):
        self.ordeal("sim", "plan.yaml", "--store", "plan.yaml/s", code=REFUSED, says="plan.yaml/s")
        for words in ([], ["--dry-run"]):
            self.experiment(EXPERIMENT, "--store", "plan.yaml/s", *words, code=REFUSED, says="plan.yaml/s")

    def test_sagas_refuse_transactions_that_they_cannot_undo(self):
        self.write("p.yaml", "version: 1\nprotocol: sharded\nworkload: list-append\nnode: {commit: saga}")
        self.ordeal("sim", "p.yaml", code=REFUSED, says="a saga can undo only additions")


class Systems(Case):
    """One node that does nothing, with a client that answers by itself."""
    CLIENT = """\
import json, sys
for line in sys.stdin:
    op = json.loads(line)
    answer = {"type": "fail", "error": "unsupported"} if op["f"] == "status" else {"type": "ok", "value": 1}
    print(json.dumps({"id": op["id"], **answer}), flush=True)
"""
    SCRIPTS = {"client.py": CLIENT, "server.sh": "exec sleep 600\n", "flag.sh": 'touch "$1"\n',
               "generate.py":
               'import os\nprint(\'{"f": "ping"}\\n\' * int(os.environ["ORDEAL_COUNT"]), end="")\n'
               'print(\'{"f": "ping", "final": true}\')\n',
               "check.py": 'print(\'{"verdict": "valid"}\')\n'}

    def setUp(self):
        super().setUp()
        (self.folder / "db").mkdir()
        for name, text in self.SCRIPTS.items():
            self.write(f"db/{name}", text)
        self.system = {
            "version": 1, "name": "db", "nodes": 1, "client": "python3 -u client.py",
            "node": {"processes": {"server": ["sh", "{{folder}}/server.sh"]}},
            "workloads": {"pings": {"generate": "python3 generate.py", "check": "python3 check.py"}},
            "faults": {"flag": {"inject": "sh flag.sh {{data}}/f", "verify": "test -e {{data}}/f",
                                "heal": "rm {{data}}/f"},
                       "unused": {"inject": "./absent"}}}
        self.events = [{"at": "500ms", "for": "200ms", "fault": "flag", "target": "n1"}]

    def run_system(self, *words, **expected):
        self.write("db/system.yaml", json.dumps(self.system))
        self.write("p.yaml",
                   json.dumps({"version": 1, "time_limit": "4s", "workload": "pings", "system": "db",
                               "load": {"concurrency": 1, "rate": 20},
                               "faults": {"events": self.events}}))
        return self.ordeal("run", "p.yaml", *words, **expected)

    def test_every_missing_program_is_named_at_once(self):
        self.run_system("--dry-run")
        for name in self.SCRIPTS:
            (self.folder / "db" / name).unlink()
        self.system["faults"]["flag"]["heal"] = "no-such-tool"
        for words in (["--dry-run"], []):
            said = self.run_system(*words, code=REFUSED, says="no-such-tool, which is not installed").stderr
            for name in self.SCRIPTS:
                self.assertIn(f"{name}, which does not exist", said)
        self.assertFalse((self.folder / "store").exists())

    def test_a_program_behind_env_or_a_flag_is_checked(self):
        for client in (["python3", "-I", "absent.py"], ["python3", "absent"], ["env", "A=1", "absent"]):
            self.system["client"] = client
            self.run_system("--dry-run", code=REFUSED, says="absent")

    def test_a_program_that_a_step_builds_need_not_exist(self):
        self.system["node"]["processes"]["server"] = "{{folder}}/bin/server"
        self.run_system("--dry-run", code=REFUSED, says="bin/server, which does not exist")
        self.system["node"]["before_first_start"] = [{"run": ["sh", "-c", "make -C {{folder}}"]}]
        self.run_system("--dry-run")

    def test_scripts_that_cannot_start(self):
        self.write("db/flag.sh", 'touch "$1"\r\n')
        self.run_system("--dry-run", code=REFUSED, says="Unix line ends")
        self.system["faults"]["flag"]["inject"] = "./flag.sh"
        (self.folder / self.write("db/flag.sh", "#!/usr/bin/env no-such-shell\n")).chmod(0o755)
        self.run_system("--dry-run", code=REFUSED, says="needs no-such-shell")
        self.system["node"]["processes"]["server"] = "sh server.sh"
        self.run_system("--dry-run", code=REFUSED, says="Put {{folder}}/ before it")

    def test_a_plan_is_checked_against_the_nodes_of_its_system(self):
        self.events = [{"at": "1s", "for": "1s", "fault": "kill", "target": "all", "rolling": "1s"}]
        self.run_system("--dry-run")
        self.system["nodes"] = 7
        self.run_system("--dry-run", code=REFUSED, says="p.yaml:1: faults.events[0]")
        self.events = [{"at": "1s", "for": "1s", "fault": "kill", "target": "n7"}]
        self.run_system("--dry-run")

    def test_the_dry_run_takes_the_flags_that_a_run_takes(self):
        self.ordeal("run", "--time-limit", "1", "--dry-run")
        self.ordeal("run", "--store", "plan.yaml/s", "--dry-run", code=REFUSED, says="plan.yaml/s")

    def test_a_run_with_a_warning_a_waiting_fault_and_a_huge_answer(self):
        self.system["node"]["version"] = ["sh", "-c", "echo a warning >&2; echo db 1.2"]
        self.events.insert(0, {"at": "100ms", "for": "1s", "fault": "kill", "target": "n1"})
        self.run_system(says="to inject flag")
        self.assertEqual(json.loads((self.folder / "store/latest/run.json").read_text())["versions"]["db"],
                         "db 1.2")
        self.write("db/check.py",
                   """print('{"operations": [' + '0,' * 30_000_000 + '0], "verdict": "invalid"}')""")
        self.ordeal("check", "store/latest", "--system", "db", code=1, preexec_fn=cap_memory)


if __name__ == "__main__":
    test_main.main()
