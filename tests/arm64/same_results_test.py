"""Under qemu-user, arm64 gives the same results as this processor. tests/arm64/run starts this."""
import json
import os
import re
import subprocess
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import test_main

HISTORIES = Path(__file__).resolve().parents[1] / "histories"
NATIVE = [os.environ["NATIVE"] + "/ordeal"]
ARM64 = ["qemu-aarch64", os.environ["ARM64"] + "/ordeal"]
SEEDS = range(1, 21)


def run(program, *words):
    return subprocess.run([*program, *map(str, words)], capture_output=True, text=True)


def trace(program, protocol, seed):
    done = run(program, "sim", "--protocol", protocol, "--seed", seed, "--no-store")
    found = re.search(r"trace ([0-9a-f]{16})", done.stdout)
    assert found, done
    return found[1], done.returncode


def findings(program, *words):
    done = run(program, "check", "--json", "--seconds", 0, *words)
    answer = json.loads(done.stdout)
    assert answer["results"] and not answer["errors"], done
    return [(one["name"], one["verdict"], one["details"]["findings"]) for one in answer["results"]]


class SameResults(unittest.TestCase):
    def assert_same(self, function, cases):
        def both(case):
            return function(NATIVE, *case), function(ARM64, *case)
        with ThreadPoolExecutor(2) as pool:
            results = list(pool.map(both, cases))
        for case, (native, arm64) in zip(cases, results):
            with self.subTest(case[:3]):
                self.assertEqual(native, arm64)
        return [native for native, _ in results]

    def test_each_seed_has_the_same_trace(self):
        protocols = re.findall(r"(?m)^([a-z-]+)  ", run(NATIVE, "list", "protocols").stdout)
        self.assertIn("raft", protocols)
        traces = self.assert_same(trace, [(protocol, seed) for protocol in protocols for seed in SEEDS])
        print(f"{len(traces)} traces of {len(protocols)} protocols")

    def test_each_history_has_the_same_findings(self):
        store = self.enterContext(tempfile.TemporaryDirectory())
        for workload in re.findall(r"(?m)^([a-z-]+)  ", run(NATIVE, "list", "workloads").stdout):
            for protocol in "raft", "crdt":  # Each refuses the workloads that it cannot run.
                run(NATIVE, "sim", "--protocol", protocol, "--workload", workload, "--seed", 1,
                    "--store", store)
        simulated = [file.parent for file in Path(store).glob("*/2*/history.jsonl")]
        self.assertGreater(len(simulated), 10)
        isolation = sorted(HISTORIES.glob("awdit/**/*.txt"))
        checks = self.assert_same(findings, [
            simulated, sorted(HISTORIES.glob("porcupine-etcd/*.log")),
            ["--model", "cas-register", *sorted(HISTORIES.glob("knossos/cas-register/*/*.edn"))],
            ["--model", "read-atomic", *isolation], ["--model", "causal-convergence", *isolation]])
        verdicts = [verdict for check in checks for _, verdict, _ in check]
        self.assertLessEqual({"valid", "invalid"}, set(verdicts))
        print(f"{len(verdicts)} checks, of which {verdicts.count('invalid')} are invalid")


if __name__ == "__main__":
    test_main.main()
