"""`--shard` and `ordeal merge` give what the unsharded command gives, and no verdict for a part of it.

The environment variable ORDEAL is the path of the program. The class Real starts real nodes.
"""
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile
import unittest
from typing import Any

import test_main

ORDEAL = os.path.abspath(os.environ["ORDEAL"])
ROOT = pathlib.Path(__file__).resolve().parents[3]
REFUSED = 254
Finished = subprocess.CompletedProcess[str]
PLAN = """\
version: 1
name: small
nodes: 3
time_limit: 2s
load: {concurrency: 3, rate: 100}
expect: {operations: 1}
"""
EXPERIMENT = """\
version: 1
name: far
question: Is a larger cluster about as fast?
plan: small.yaml
runs: {sim: 7}
factors: {protocol: [raft, multipaxos]}
checks:
  - {measure: p50, against: {nodes: 1}, most: 1000}
"""
# Seed 3 is the first that fails.
PLANTED = ["sim", "--plant", "R5", "--seeds", "1..9"]


def timeless(text: str) -> str:
    """Without what depends on the clock, and without the announcements of work, which a merge does not do."""
    text = re.sub(r"\d{8}T\d{6}Z(-\d+)?", "TIME", text)
    text = re.sub(r"virtual in [\d.]+ s\. ", "virtual. ", text)
    text = re.sub(r"virtual in .*?, (\d+ events) \(\w+/s\)", r"virtual, \1", text)
    text = re.sub(r'time="[\d.]+"|"milliseconds":\d+', "", text)
    return re.sub(r"(?m)^(  \w+: .*(runs to do|left).*|simulating.*)\n", "", text)


class Case(unittest.TestCase):
    maxDiff = None

    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.plan = self.write("input/small.yaml", PLAN)

    def write(self, name: str, text: str) -> str:
        (self.folder / name).parent.mkdir(exist_ok=True)
        (self.folder / name).write_text(text)
        return str(self.folder / name)

    def ordeal(self, *words: str, code: int | None, where: str = "") -> Finished:
        (self.folder / where).mkdir(exist_ok=True)
        finished = subprocess.run([ORDEAL, *words], cwd=self.folder / where, capture_output=True, text=True)
        if code is not None:
            self.assertEqual(finished.returncode, code, finished.stdout + finished.stderr)
        return finished

    def shards(self, words: list[str], count: int, code: int | None = None) -> list[str]:
        stores = [str(self.folder / f"shard{index}") for index in range(1, count + 1)]
        for index, store in enumerate(stores, 1):
            self.ordeal(*words, "--shard", f"{index}/{count}", "--store", store, code=code)
        return stores

    def assert_merges_to_the_whole(self, words: list[str], count: int, code: int,
                                   flags: tuple[str, ...] = ()) -> Any:
        """Compares the text, the JSON and the files. `flags` are for both commands. Returns the JSON."""
        flags = (*flags, "--json", "--junit", "junit.xml")
        whole = self.ordeal(*words, "--jobs", "1", *flags, code=code, where="whole")
        stores = self.shards(words, count)
        shutil.rmtree(self.folder / "input")
        merged = self.ordeal("merge", *reversed(stores), *flags, code=code, where="merged")
        for store in stores:
            shutil.rmtree(store)
        self.notes = re.findall(r"(?m)^note: seed (\d+) failed too. Report: (.*)\n", merged.stderr)
        text = re.sub(r"(?m)^note: seed \d+ failed too.*\n", "", merged.stderr)
        self.assertEqual(timeless(text), timeless(whole.stderr))
        self.assertEqual(timeless(merged.stdout), timeless(whole.stdout))
        for file in (self.folder / "whole").glob("*.*"):
            other = self.folder / "merged" / file.name
            self.assertEqual(timeless(other.read_text()), timeless(file.read_text()))
        document = json.loads(merged.stdout)
        for result in document["results"]:
            self.assertTrue(result["report"] is None or (self.folder / "merged" / result["report"]).is_file())
        return document

    def assert_not_valid(self, stores: list[str], code: int, message: str) -> None:
        merged = self.ordeal("merge", *stores, "--json", "--junit", "junit.xml", code=code)
        self.assertIn(message, merged.stderr)
        self.assertNotRegex(merged.stderr, "worst verdict: valid|verdict: supported")
        self.assertNotIn('errors="0"', (self.folder / "junit.xml").read_text())


class Sim(Case):
    def small(self, seeds: str = "1..6") -> list[str]:
        return ["sim", "--plan", self.plan, "--seeds", seeds]

    def test_valid_seeds(self) -> None:
        document = self.assert_merges_to_the_whole(self.small("41..110"), 4, 0, ("--hashes", "hashes.txt"))
        self.assertEqual(document["results"][-1]["details"]["seeds"], 70)

    def test_random_plans_of_another_protocol(self) -> None:
        words = ["sim", "--protocol", "multipaxos", "--time-limit", "5", "--seeds", "1..7"]
        self.assert_merges_to_the_whole(words, 3, 2, ("--hashes", "hashes.txt"))

    def test_more_shards_than_seeds(self) -> None:
        self.assert_merges_to_the_whole(self.small("18446744073709551614..18446744073709551615"), 5, 0,
                                        ("--hashes", "hashes.txt"))

    def test_vacuous_seeds(self) -> None:
        self.write("input/small.yaml", PLAN.replace("operations: 1", "operations: 100000"))
        self.assert_merges_to_the_whole(self.small(), 2, 2)

    def test_stops_at_the_failure_that_one_process_finds(self) -> None:
        document = self.assert_merges_to_the_whole(PLANTED, 2, 1, ("--hashes", "hashes.txt"))
        self.assertEqual(document["results"][-1]["details"]["failed"], 1)

    def test_keeps_going_and_keeps_the_report_of_each_shard(self) -> None:
        words = ["sim", "--plan", "plants/R5", "--stop-at-violation", "--seeds", "1..5", "--keep-going"]
        document = self.assert_merges_to_the_whole(words, 3, 1, ("--hashes", "hashes.txt"))
        self.assertEqual(document["results"][-1]["details"]["failed"], 5)
        self.assertEqual([seed for seed, _ in self.notes], ["2", "3"])
        for seed, report in [*self.notes, ("1", "store/latest/report.html")]:
            info = json.loads((self.folder / "merged" / report).with_name("run.json").read_text())
            self.assertEqual(info["seed"], seed)

    def test_a_failure_counts_although_a_shard_is_missing(self) -> None:
        self.ordeal(*PLANTED, "--shard", "2/9", code=1)
        merged = self.ordeal("merge", "store", "--store", "merged", "--shrink", "small.yaml", code=1)
        self.assertIn("8 of 9 shards are missing: 1, 3, 4, 5", merged.stderr)
        self.ordeal("sim", "--plan", "small.yaml", "--no-store", code=1)

    def test_each_shard_has_the_budget(self) -> None:
        stores = self.shards([*self.small("1..1000000000"), "--budget", "0.5"], 2, 0)
        logged = sum(len(log.read_text().splitlines()) for log in self.folder.glob("shard?/shards/*.jsonl"))
        merged = self.ordeal("merge", *stores, code=0 if logged else 2)
        self.assertRegex(merged.stdout, f"ran {logged} seeds?: 0 failed")

    def test_shards_share_a_store_and_print_progress(self) -> None:
        for index, share in ((1, 3), (2, 2)):
            lines = self.ordeal(*self.small("1..5"), "--shard", f"{index}/2", code=0).stdout.splitlines()
            progress = [line for line in lines if line.startswith("progress:")]
            for line, done in ((progress[0], 0), (progress[-1], share)):
                self.assertEqual(line, f"progress: shard={index}/2 done={done} total={share} failed=0")
            self.assertFalse([line for line in lines if line.startswith("verdict:")])
        self.assertIn("ran 5 seeds", self.ordeal("merge", "store", code=0).stdout)

    def test_missing_duplicate_and_damaged_shards(self) -> None:
        stores = self.shards(self.small(), 3, 0)
        self.ordeal("merge", *stores, code=0)
        self.assert_not_valid(stores[:2], 2, "1 of 3 shards is missing: 3.")
        self.assert_not_valid([*stores[:2], "nowhere"], 2, "verdict: unknown")
        self.assert_not_valid([*stores, stores[1]], REFUSED, "shard 2/3 is there twice")
        self.assert_not_valid(["nowhere"], REFUSED, "found no shard")
        log = self.folder / "shard2/shards/2-of-3.jsonl"
        whole = log.read_text()
        for text, message in ((whole[:-5], "has 1 lines, but 2"),
                              (whole.replace("true", "false"), "was changed")):
            log.write_text(text)
            self.assert_not_valid(stores, 2, message)
        log.write_text(whole)
        log.with_suffix(".json").write_text("{")
        self.assert_not_valid(stores, 2, "not a JSON object")

    def test_foreign_shards(self) -> None:
        stores = self.shards(self.small(), 2, 0)
        experiment = ["experiment", self.write("input/e.yaml", EXPERIMENT), "--env", "sim"]
        for words, differs in (([*self.small(), "--rate", "50"], "the plan"),
                               (self.small("1..8"), "--seeds"),
                               ([*self.small(), "--keep-going"], "--keep-going"),
                               ([*self.small(), "--for-real-nodes"], "--for-real-nodes"),
                               ([*self.small(), "--budget", "500"], "--budget"),
                               (experiment, "the command")):
            self.ordeal(*words, "--shard", "2/2", "--store", "other", code=0)
            self.assert_not_valid([stores[0], "other"], REFUSED, f"They differ in: {differs}")
        self.ordeal(*self.small(), "--shard", "2/3", "--store", "third", code=0)
        self.assert_not_valid([stores[0], "third"], REFUSED, "the number of shards")
        record = self.folder / "shard2/shards/2-of-2.json"
        self.assertRegex(json.loads(record.read_text())["program"], "^[0-9a-f]{16}$")
        record.write_text(json.dumps(json.loads(record.read_text()) | {"program": "0123456789abcdef"}))
        self.assert_not_valid(stores, REFUSED, "different builds of Ordeal")
        record.write_text(json.dumps(json.loads(record.read_text()) | {"build": "0.0.1"}))
        self.assert_not_valid(stores, REFUSED, "written by Ordeal 0.0.1")

    def test_unfinished_shards(self) -> None:
        for sent, message in ((signal.SIGKILL, "was killed"), (signal.SIGTERM, "was interrupted")):
            with subprocess.Popen([ORDEAL, *self.small("1..1000000000"), "--shard", "1/1"], cwd=self.folder,
                                  stdout=subprocess.PIPE, text=True) as process:
                try:
                    assert process.stdout is not None
                    self.assertTrue(any(re.search("done=[1-9]", line) for line in process.stdout))
                    process.send_signal(sent)
                    process.communicate()
                finally:
                    process.kill()
            self.assert_not_valid(["store"], 2, message)

    def test_refused_flags(self) -> None:
        for words, message in ((["sim", "--shard", "1/2"], "requires a range of seeds"),
                               (["sim", "--campaigns", "2", "--shard", "1/2"], "requires a range of seeds"),
                               ([*self.small(), "--shard", "1/2", "--no-store"], "--no-store cannot"),
                               ([*self.small(), "--shard", "1/2", "--shrink", "x"], "to `ordeal merge`"),
                               (["run", "--test-count", "2", "--shard", "1/2"], "requires --seed"),
                               *(([*self.small(), "--shard", text], "write I/N")
                                 for text in ("0/2", "3/2", "1", "1/2x", "1/0", "1/100001"))):
            self.assertIn(message, self.ordeal(*words, code=REFUSED).stderr)
        self.assertFalse((self.folder / "store").exists())


class Experiments(Case):
    def experiment(self, text: str = EXPERIMENT) -> list[str]:
        return ["experiment", self.write("input/e.yaml", text), "--env", "sim"]

    def test_supported_with_more_shards_than_rounds(self) -> None:
        self.assert_merges_to_the_whole(self.experiment(), 9, 0)
        whole, merged = (len(list(self.folder.glob(f"{side}/store/far/2*/report.html")))
                         for side in ("whole", "merged"))
        self.assertGreater(whole, 0)
        self.assertEqual(merged, whole)

    def test_refuted(self) -> None:
        words = self.experiment(EXPERIMENT.replace("most: 1000", "most: 0.001"))
        self.assert_merges_to_the_whole(words, 3, 1)

    def test_void_after_spare_seeds(self) -> None:
        self.write("input/small.yaml", PLAN.replace("operations: 1", "operations: 100000"))
        self.assert_merges_to_the_whole(self.experiment(), 3, 2)

    def test_claims(self) -> None:
        words = ["claims", "run", "pick-two", "distance-sets-latency", "--env", "sim", "--runs", "6"]
        self.assertEqual(len(self.assert_merges_to_the_whole(words, 3, 0)["results"]), 2)

    def test_missing_and_foreign_shards(self) -> None:
        stores = self.shards(self.experiment(), 2, 0)
        self.assert_not_valid(stores[:1], 2, "verdict: incomplete")
        self.ordeal("merge", *stores, code=0)
        # The merged store has all runs by now.
        self.assert_not_valid(stores[:1], 2, "verdict: incomplete")
        self.assert_not_valid([*stores, "--hashes", "x"], REFUSED, "--hashes applies to shards")
        next((self.folder / "shard2").glob("experiments/far/*/runs/*.json")).unlink()
        self.assertIn("1 runs are missing", self.ordeal("merge", *stores, "--store", "new", code=2).stdout)
        self.write("input/small.yaml", PLAN.replace("rate: 100", "rate: 90"))
        self.ordeal(*self.experiment(), "--shard", "2/2", "--store", "other", code=0)
        self.assert_not_valid([stores[0], "other"], REFUSED, "They differ in: the experiment far")


class Real(Case):
    def test_runs(self) -> None:
        words = ["run", "--plan", self.plan, "--nodes", "1", "--seed", "8", "--test-count", "3"]
        whole = json.loads(self.ordeal(*words, "--json", code=0, where="whole").stdout)
        stores = self.shards(words, 4, 0)
        first = (self.folder / "shard1/latest").resolve()
        # Another run began in the same second.
        (self.folder / "store/small" / first.name).mkdir(parents=True)
        for _ in range(2):
            merged = self.ordeal("merge", *stores, "--json", code=0)
            document = json.loads(merged.stdout)
            self.assertIn("3 runs: 3 valid", merged.stderr)
            self.assertEqual(len(list(self.folder.glob("store/small/2*"))), 4)
        self.assertEqual(document["command"], "run")
        for key in ("name", "seed", "verdict", "exit_code"):
            self.assertEqual([one[key] for one in document["results"]],
                             [one[key] for one in whole["results"]])
        for result in document["results"]:
            info = json.loads((self.folder / result["report"]).with_name("run.json").read_text())
            self.assertEqual(info["seed"], result["seed"])
        self.assert_not_valid(stores[1:], 2, "worst verdict: missing")
        self.assertIn("1 of 4 shards is missing", self.ordeal("merge", *stores[:3], code=2).stderr)
        shutil.rmtree(first)
        self.assert_not_valid(stores, 2, "cannot use the run with seed 8")

    def test_a_violation(self) -> None:
        words = ["run", "--plan", "plants/R5", "--stop-at-violation", "--seed", "1", "--test-count", "2"]
        document = json.loads(self.ordeal("merge", *self.shards(words, 2), "--json", code=1).stdout)
        failed = [result for result in document["results"] if result["verdict"] == "invalid"]
        self.assertTrue(failed and all((self.folder / result["report"]).is_file() for result in failed))

    def test_an_experiment_on_a_system_that_the_merge_does_not_have(self) -> None:
        shutil.copytree(ROOT / "systems/starter", self.folder / "input/mine")
        file = self.write("input/e.yaml", """\
version: 1
name: mine
question: Is it correct?
plan: {system: mine, time_limit: 1s, load: {concurrency: 2, rate: 50}, expect: {operations: 1}}
checks: [{measure: served, least: 1%}]
""")
        stores = self.shards(["experiment", file], 2, 0)
        shutil.rmtree(self.folder / "input")
        report = json.loads(self.ordeal("merge", *stores, "--json", code=0).stdout)["results"][0]["report"]
        records = (self.folder / report).parent.glob("runs/*.json")
        runs = {json.loads(record.read_text())["directory"] for record in records}
        self.assertGreaterEqual(len(runs), 6)
        self.assertTrue(all((self.folder / "store" / run / "report.html").is_file() for run in runs))


if __name__ == "__main__":
    test_main.main()
