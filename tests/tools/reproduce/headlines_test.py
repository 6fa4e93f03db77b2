"""Each headline names the anomaly that its checker named. The variable ORDEAL names the program."""
import json
import os
import random
import subprocess
import tempfile
import unittest
from pathlib import Path

import test_main

TOP = Path(__file__).parents[3]
# By the code of an anomaly, without the order that its cycle needs.
NAMES = {
    "g0": ["dirty write"], "g1a": ["dirty read"], "g1b": ["dirty read"], "g1c": ["circular reads"],
    "g-single": ["read skew"], "g-single-realtime": ["stale read"], "g-single-process": ["stale read"],
    "g0-realtime": ["real-time violation"], "g1c-realtime": ["real-time violation"],
    "g0-process": ["session order violation"], "g1c-process": ["session order violation"],
    "g2-item": ["write skew", "serialization anomaly"], "g-nonadjacent": ["serialization anomaly"],
    "incompatible-order": ["diverged reads"], "duplicate-elements": ["duplicate write"],
    "lost": ["lost write"], "dirty-update": ["dirty write"], "stale": ["stale read"],
    "read-not-your-write": ["own write missed"],
    "not-my-own-write": ["own write missed"], "not-my-last-write": ["own write missed"],
    "internal": ["internal inconsistency", "own write missed", "non-repeatable read"],
    "recovery-too-long": ["no recovery"], "crashed": ["crash"], "forbidden-line": ["forbidden log line"],
    "harm": ["lost update"], "not-drained": ["drain violation"], "unhealthy": ["health violation"],
    "duplicated": ["duplicate"],
}
# Linearizability has one code, so the name goes by the operation whose answer is wrong.
OF_READS = ["stale read", "lost write", "dirty read", "thin-air read", "duplicate write"]
OF_CAS = ["wrong compare-and-set", "lost update", "duplicate write"]
OF_OBJECTS = ["linearizability violation", "double lock"]


def letters(text):
    return "".join(filter(str.isalnum, text.lower()))


def names_of(witness):
    code = witness["anomaly"]
    if code != "non-linearizable":
        return NAMES.get(code) or NAMES.get(code.removesuffix("-realtime").removesuffix("-process"), [code])
    step = next(each["text"] for each in witness["stuck"] if not each.get("bystander"))
    is_cas = " cas " in step.partition("(invoked")[0] and "failed" not in step.partition(")")[0]
    return OF_OBJECTS + (OF_CAS if is_cas else OF_READS)


def check(files, *flags):
    done = subprocess.run([os.environ["ORDEAL"], "check", "--json", *flags, *files],
                          capture_output=True, text=True)
    return [each for each in json.loads(done.stdout)["results"] if each["verdict"] == "invalid"]


def list_transaction(rng, lists, number):
    """Reads may be of an older state, and may lack an element."""
    steps = []
    for i in range(rng.randint(1, 3)):
        key = rng.choice([10, 20])
        if rng.random() < 0.5:
            lists[key].append(number * 10 + i)
            steps.append(["append", key, lists[key][-1]])
        else:
            seen = lists[key][:rng.choice([None, None, -1, -2])]
            steps.append(["r", key, [each for each in seen if rng.random() < 0.9]])
    return {"f": "txn", "value": [[f, key, None if f == "r" else value] for f, key, value in steps]}, steps


def register_operation(rng, _lists, number):
    f, old = rng.choice(["read", "write", "cas"]), rng.randint(max(number - 3, 1), number)
    value = {"read": None, "write": number, "cas": [old, number]}[f]
    return {"f": f, "key": "x", "value": value}, old if f == "read" else value


def random_history(rng, operation):
    lists, lines, waiting = {10: [], 20: []}, [], {}
    for number in range(1, 12):
        process = rng.randrange(3)
        if process in waiting:
            lines.append(waiting.pop(process))
            continue
        asked, answer = operation(rng, lists, number)
        lines.append({**asked, "process": process, "type": "invoke"})
        outcome = rng.choice([{"type": "fail"}] + 7 * [{"type": "ok", "value": answer}])
        waiting[process] = {**lines[-1], **outcome}
    lines += waiting.values()
    return "".join(json.dumps({**line, "index": i, "time": i * 1000}) + "\n" for i, line in enumerate(lines))


class Headlines(unittest.TestCase):
    def anomalies_named(self, results):
        codes = set()
        for result in results:
            details = result["details"]
            violation, headline = details["violation"], letters(details["headline"])
            finding = next(each for each in details["findings"] if each["checker"] == violation["checker"])
            # Without a witness, other reads show the same anomaly better.
            witnesses = finding["witnesses"] or [finding]
            witnesses = [witnesses[violation["witness"]]] if "witness" in violation else witnesses
            code = witnesses[0]["anomaly"]
            codes.add(code)
            names = [name for witness in witnesses for name in names_of(witness)]
            with self.subTest(result["name"]):
                self.assertTrue(any(letters(name) in headline for name in names),
                                f"{code}: {details['headline']}")
        return codes

    def test_published_histories(self):
        published = TOP / "tests/histories"
        results = check(published.glob("porcupine-etcd/*.log"))
        results += check(published.glob("knossos/cas-register/bad/*"))
        results += check(published.glob("knossos/mutex/bad/*"), "--model", "mutex")
        results += check(published.glob("porcupine-kv/*bad*"), "--model", "append")
        for model in ["read-committed", "read-atomic", "causal-convergence", "serializable"]:
            results += check(published.glob("awdit/**/*.txt"), "--model", model)
        self.assertGreater(len(results), 60)
        self.anomalies_named(results)

    def test_stored_runs_and_lessons(self):
        files = [path.parent if (path.parent / "run.json").exists() else path
                 for folder in ["tests/stored", "lessons", "docs/examples"]
                 for pattern in ["*.jsonl", "*.edn"] for path in (TOP / folder).rglob(pattern)
                 if path.stem == "history" or not (path.parent / "run.json").exists()]
        self.assertGreater(len(self.anomalies_named(check(files))), 3)

    def test_random_histories(self):
        rng = random.Random(1)
        with tempfile.TemporaryDirectory() as folder:
            files = [Path(folder, f"{i}.jsonl") for i in range(300)]
            for i, file in enumerate(files):
                file.write_text(random_history(rng, list_transaction if i < 200 else register_operation))
            results = check(files[200:])
            for model in ["serializable", "strict-serializable"]:
                results += check(files[:200], "--model", model)
        self.assertLess({"non-linearizable", "g-single", "g-single-realtime", "g1a", "incompatible-order"},
                        self.anomalies_named(results))


if __name__ == "__main__":
    test_main.main()
