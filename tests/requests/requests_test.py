"""Campaigns with faults on requests and at sends. Usage: requests_test.py ORDEAL [CLASS[.TEST]...]"""

import concurrent.futures
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

import test_main

HERE = pathlib.Path(__file__).resolve().parent
ORDEAL = os.path.abspath(sys.argv.pop(1))
VALID, INVALID, VACUOUS, REFUSED, NO_ENVIRONMENT = 0, 1, 2, 254, 255

LOSE = "at: 1s, for: 2s, fault: request, shape: lose-reply, share: 50%, target: n1"
UNSYNCED = ["when: net-call, unsynced: true, node: n1, at: 0s, within: 4s, for: 100ms, fault: power, "
            "target: that-node"]
BEFORE_QUEUE = ["when: net-call, peer: queue, begins: '{\"f\": \"add\"', node: n1, at: 1s, for: 100ms, "
                "fault: kill, target: that-node"]


class Run:
    def __init__(self, system, events, *flags, plan="", seconds=4):
        with tempfile.TemporaryDirectory() as folder:
            pathlib.Path(folder, "plan.yaml").write_text(
                f"version: 1\ntime_limit: {seconds}s\n{plan}\n"
                "faults:\n  events:\n" + "".join(f"    - {{{event}}}\n" for event in events))
            if system:
                flags = ("--system", HERE / system if (HERE / str(system)).exists() else system, *flags)
            done = subprocess.run([ORDEAL, "run", "-v", "--plan", "plan.yaml", *flags], cwd=folder, text=True,
                                  stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
            self.code, self.words = done.returncode, " ".join(done.stdout.split())
            history = pathlib.Path(folder, "store/latest/history.jsonl")
            self.history = list(map(json.loads, history.read_text().splitlines())) if history.exists() else []


def pay(guard, event, *flags):
    return Run("pay", [event], "--set", f"guard={guard}", *flags,
               plan="workload: counter\nload: {concurrency: 3, rate: 30}\nexpect: {operations: 10}\n"
                    "client: {operation_timeout: 4s, nodes: [n1]}")


def early(style, events, faults=1):
    return Run("early", events, "--set", f"style={style}",
               plan="workload: set\nload: {concurrency: 1, rate: 20}\nclient: {nodes: [n1]}\n"
                    f"expect: {{operations: 10, faults: {faults}}}")


CASES = {
    "no guard": (INVALID, lambda: pay("none", LOSE)),
    "a late record": (INVALID, lambda: pay("records-afterwards", LOSE + ", to: bank")),
    "a key, and lost replies to clients": (VALID, lambda: pay("passes-key-on", LOSE + ", silent: true")),
    "a key, and lost replies of the bank": (VALID, lambda: pay("passes-key-on", LOSE + ", to: bank")),
    "an early acknowledgement": (INVALID, lambda: early("acknowledges-first", UNSYNCED)),
    "no outbox": (INVALID, lambda: early("no-outbox", BEFORE_QUEUE)),
    "an outbox": (VALID, lambda: early("correct", BEFORE_QUEUE)),
}


class Requests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        dry = Run("pay", [LOSE, *UNSYNCED], "--dry-run", "--workload", "counter")
        if dry.code == NO_ENVIRONMENT or "cannot be done here" in dry.words:
            print("skipped: " + dry.words)
            sys.exit(77)

    def check(self, cases):
        with concurrent.futures.ThreadPoolExecutor(3) as pool:
            runs = list(pool.map(lambda case: case[1][1](), cases))
        for (name, (code, _)), run in zip(cases, runs):
            with self.subTest(name):
                self.assertEqual(run.code, code, run.words[-3000:])
        return runs


class Short(Requests):
    def test_each_bug_is_found_and_each_cure_holds(self):
        runs = dict(zip(CASES, self.check(list(CASES.items()))))
        self.assertRegex(runs["no guard"].words,
                         r"request lose-reply clients→n1: affected \d+ of \d+ requests")
        sends = [op["value"]["file_call"] for op in runs["an early acknowledgement"].history
                 if op.get("f") == "start-power" and op["type"] == "ok"]
        self.assertEqual([(send["call"], send["unsynced"]) for send in sends], [("send", "log")])

    def test_a_fault_that_strikes_nothing_does_not_count(self):
        run = pay("none", LOSE + ", method: DELETE")
        self.assertEqual(run.code, VACUOUS, run.words)
        self.assertIn("affected 0 of 0 requests", run.words)

    def test_bad_plans_are_refused(self):
        at = "at: 1s, for: 1s, "
        for event, advice in [
                (LOSE + ", method: post", "in capitals"),
                (LOSE + ", path: 'http://bank/pay'", "without a host"),
                (LOSE + ", reply: true", "only request delay"),
                (LOSE + ", status: 503", "has no parameter 'status'"),
                (at + "fault: request", "lose-reply"),
                (at + "fault: dns, shape: fail, names: 'db:5432'", "host names"),
                (at + "fault: dns, shape: fail, to: bank", "only partition, packets and request"),
                (at + "fault: kill, unsynced: true", "when: net-call"),
                (at + "fault: kill, when: net-call, peer: n9", "n1 to n2"),
                (at + "fault: kill, when: net-call, peer: bnak", "did you mean")]:
            with self.subTest(event):
                run = pay("none", event, "--dry-run")
                self.assertEqual(run.code, REFUSED, run.words)
                self.assertIn(advice, run.words.replace("Did you", "did you"))

    def test_a_system_may_still_declare_a_fault_named_dns(self):
        with tempfile.TemporaryDirectory() as folder:
            subprocess.check_call(["cp", "-rL", f"{HERE}/pay/.", folder])
            with open(folder + "/system.yaml", "a") as system:
                system.write(f"faults: {{dns: {{inject: [touch, {folder}/hit], heal: ['true'], "
                             f"verify: [test, -e, {folder}/hit]}}}}\n")
            run = Run(folder, ["at: 0s, for: 100ms, fault: dns, target: n2"], seconds=1,
                      plan="workload: counter\nclient: {nodes: [n1]}")
            self.assertTrue(os.path.exists(folder + "/hit"), run.words)


class Long(Requests):
    def test_five_times_each(self):
        self.check(5 * list(CASES.items()))

    def test_a_search_finds_the_double_charge(self):
        with tempfile.TemporaryDirectory() as folder:
            done = subprocess.run([ORDEAL, "search", "--system", HERE / "pay", "--for", "4m",
                                   "--set", "guard=records-afterwards"], cwd=folder, text=True,
                                  stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, INVALID, done.stdout)
        self.assertIn(" leads to ", done.stdout)

    def test_consensus_survives(self):
        events = ["at: 2s, every: 9s, for: 2s, fault: request, shape: lose-reply, target: all, share: 20%",
                  "at: 5s, every: 9s, for: 3s, fault: request, shape: hold, to: peers, target: leader",
                  "at: 9s, every: 9s, for: 1s, fault: request, shape: hold, target: all"]
        cases = [(name, (VALID, lambda name=name: Run(name, events, plan="nodes: 3", seconds=40)))
                 for name in ("", "etcd")]
        for run in self.check(cases):
            self.assertRegex(run.words, r"lose-reply [^:]*: affected [1-9]")
            self.assertRegex(run.words, r"hold n\d→peers: affected 1 ")


test_main.main()
