"""Compares random runs of the workload queries on real servers with the rows for predicates in Hermitage.

Hermitage is Martin Kleppmann's table of the anomalies that each isolation level of a database prevents.
The environment variable ORDEAL is the path of the program under test.
"""
import json
import shutil
import sys

import test_main
from included_clients_test import TemplateTest

PMP, G2 = "PMP", "G2"
# By server and isolation level: the model that it guarantees, and the anomalies that it allows.
# Hermitage shows PMP under MySQL's repeatable read only with a write by a predicate. The workload has none.
HERMITAGE = {
    ("postgresql", "read committed"): ("read-committed", {PMP, G2}),
    ("postgresql", "repeatable read"): ("snapshot-isolation", {G2}),
    ("postgresql", "serializable"): ("serializable", set()),
    ("mysql", "read uncommitted"): ("read-uncommitted", {PMP, G2}),
    ("mysql", "read committed"): ("read-committed", {PMP, G2}),
    ("mysql", "repeatable read"): ("read-committed", {G2}),
    ("mysql", "serializable"): ("serializable", set()),
}
PLAN = {"version": 1, "time_limit": "4s", "load": {"concurrency": 6, "rate": 200},
        "workload": {"name": "queries", "groups": 1, "alter_every": 100}}
RUNS_IN_A_MINUTE = 15


def anomalies_of(witness):
    """G2 is any cycle in which a query missed a write."""
    by_predicate = any(edge["reason"] == "read-write" and isinstance(edge["key"], dict)
                       for edge in witness.get("edges", []))
    return {PMP} if witness["anomaly"] == "phantom-read" else {G2} if by_predicate else set()


class HermitageTest(TemplateTest):
    def prepare(self, like):
        self.top.chmod(0o755)  # The servers run as other users.
        shutil.rmtree(self.folder, ignore_errors=True)
        self.init(like, ("settings: {", "settings: {think_ms: 10, "))
        (self.top / "plan.yaml").write_text(json.dumps(PLAN))

    def anomalies_of_a_run(self, like, isolation):
        model = HERMITAGE[like, isolation][0]
        self.finish(self.start_run("--set", f"isolation={isolation}", "--model", model), 0)
        history = self.stored / "history.jsonl"
        changes = {op["value"] for op in map(json.loads, history.read_text().splitlines())
                   if (op["f"], op["type"]) == ("alter", "ok")}
        self.assertIn("create-index-2", changes)
        output = self.start("check", history, "--model", "serializable", "--json").communicate(timeout=60)[0]
        answer = json.JSONDecoder().raw_decode(output, output.index('{"command"'))[0]
        findings = answer["results"][0]["details"]["findings"]
        [finding] = [each for each in findings if each["checker"] == "serializable"]
        self.assertNotEqual(finding["verdict"], "unknown", finding["why"])
        return set().union(*map(anomalies_of, finding.get("witnesses", [])))

    def compare(self, like, isolation, runs_min):
        """It goes on until it has found all that is allowed, or has had a minute of load."""
        self.prepare(like)
        allowed = HERMITAGE[like, isolation][1]
        runs = []
        while len(runs) < runs_min or (set().union(*runs) < allowed and len(runs) < RUNS_IN_A_MINUTE):
            runs.append(self.anomalies_of_a_run(like, isolation))
        counts = ", ".join(f"{name} in {sum(name in run for run in runs)}" for name in (PMP, G2))
        print(f"{like}, {isolation}: {counts} of {len(runs)} runs", file=sys.stderr, flush=True)
        self.assertEqual(set().union(*runs), allowed)


class Short(HermitageTest):
    def test_postgresql_allows_g2_under_repeatable_read(self):
        self.compare("postgresql", "repeatable read", 1)


class Long(HermitageTest):
    def test_each_level_in_ten_runs(self):
        for like, isolation in HERMITAGE:
            with self.subTest(like=like, isolation=isolation):
                self.compare(like, isolation, 10)


if __name__ == "__main__":
    test_main.main()
