"""Each key of system.yaml and each field of the client protocol does what the manual says.

The systems are those of tests/stored that use every key.
The environment variable ORDEAL is the path of the program under test.
"""
import concurrent.futures
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

import test_main

HERE = pathlib.Path(__file__).resolve().parent
STORED = HERE.parents[1] / "stored"
LEDGER = STORED / "0.2/ledger"
DEPOT = STORED / "0.4/depot"
TILL = STORED / "0.4/ba5029ff/till"
PLACEHOLDERS = {"N": r"[1-9]\d*", "K": '"[a-z0-9-]{1,32}"', "T": '"[^"]*"'}
SHORT_PLAN = {
    "version": 1,
    "nodes": 2,
    "time_limit": "1s",
    "seed": 7,
    "load": {"concurrency": 2, "rate": 100},
    "expect": {"operations": 1},
}


def ordeal_run(*arguments):
    # Use this interpreter, because python3 on PATH may be a slow wrapper.
    path = os.path.dirname(sys.executable) + os.pathsep + os.environ["PATH"]
    return subprocess.run(
        [os.environ["ORDEAL"], "run", *arguments],
        env={**os.environ, "PATH": path},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=200,
    )


def json_lines(file):
    return [
        json.loads(line)
        for line in file.read_text().splitlines()
        if line.startswith("{")
    ]


def pinned_requests():
    """Maps (workload, f) to the patterns of key and value."""
    pinned = {}
    for line in (HERE / "requests.txt").read_text().splitlines():
        if not line.startswith("#"):
            workload, f, *patterns = line.split()
            pinned[workload, f] = [
                re.sub("[NKT]", lambda word: PLACEHOLDERS[word[0]], one)
                for one in patterns
            ]
    return pinned


class Run:
    """A finished run, with the requests that its client programs received."""

    def __init__(self, store, *arguments):
        self.finished = ordeal_run("--store", store, *arguments)
        self.folder = pathlib.Path(store, "latest")
        self.requests = [
            line
            for log in self.folder.glob("nodes/clients/**/*.log")
            for line in json_lines(log)
        ]

    def read(self, name):
        return (self.folder / name).read_text()


class SystemTest(unittest.TestCase):
    def assert_valid(self, run):
        self.assertEqual(run.finished.returncode, 0, run.finished.stdout)

    def assert_requests(self, run, workload):
        """Allows new fields and operations, which old clients tolerate."""
        pinned = {
            f: patterns
            for (name, f), patterns in pinned_requests().items()
            if name == workload
        }
        self.assertLessEqual(
            {"setup", "status", *pinned},
            {request["f"] for request in run.requests},
        )
        for request in run.requests:
            numbers = ["id", "timeout_ms"]
            self.assertIn(request["node"], request["nodes"])
            for name, address in request["nodes"].items():
                self.assertRegex(f"{name} {address}", r"^n\d \d+(\.\d+){3}$")
            if request["f"] in pinned:
                self.assertEqual(request["workload"], workload)
                numbers += (
                    ["token", "ttl_ms"] if workload == "lock" else ["process"]
                )
                for field, pattern in zip(
                    ("key", "value"), pinned[request["f"]]
                ):
                    text = json.dumps(
                        request[field], separators=(",", ":"), sort_keys=True
                    )
                    self.assertRegex(text, f"^({pattern})$", request)
            for field in numbers:
                self.assertIsInstance(request[field], int, request)


class EveryKey(SystemTest):
    @classmethod
    def setUpClass(cls):
        store = cls.enterClassContext(tempfile.TemporaryDirectory())
        cls.ledger = Run(store, "--plan", LEDGER / "plan.yaml")

    def setUp(self):
        self.assert_valid(self.ledger)

    def test_words_are_replaced_in_files_and_logs_are_kept(self):
        hosts = self.ledger.requests[0]["nodes"]
        self.assertEqual(
            self.ledger.read("nodes/n2/words.txt").splitlines(),
            [
                "name n2",
                "id 2",
                "host " + hosts["n2"],
                "ip " + hosts["n2"],
                "first " + hosts["n1"],
                "members n1={n1};n2={n2}".format(**hosts),
                "ids 1,2",
                "braces {kept}",
            ],
        )

    def test_steps_run_once_on_their_nodes(self):
        for node, role in ("n1", "first"), ("n2", "others"):
            printed = re.findall(
                "^(?:before|after) .*",
                self.ledger.read(f"nodes/{node}/steps.log"),
                re.M,
            )
            self.assertEqual(
                printed, ["before all", "before " + role, "after all"]
            )

    def test_processes_get_their_environment_and_their_stop_signal(self):
        self.assertIn(
            "hello from n2\n", self.ledger.read("nodes/n2/greeter.log")
        )
        self.assertIn(
            "stopped by USR2\n", self.ledger.read("nodes/n2/server.log")
        )

    def test_the_run_records_the_version_and_the_leader(self):
        info = json.loads(self.ledger.read("run.json"))
        self.assertIn("ledger 1.0", info["versions"].values())
        self.assertEqual(
            {(leader["node"], leader["term"]) for leader in info["leaders"]},
            {("n1", 7)},
        )

    def test_requests(self):
        self.assert_requests(self.ledger, "register")
        self.assertEqual(
            {
                request["f"]
                for request in self.ledger.requests
                if request.get("final") is True
            },
            {"read"},
        )
        self.assertEqual(
            {
                request["timeout_ms"]
                for request in self.ledger.requests
                if "process" in request
            },
            {5000},
        )

    def test_answers_reach_the_history(self):
        history = [
            op
            for op in json_lines(self.ledger.folder / "history.jsonl")
            if isinstance(op.get("process"), int)
        ]
        self.assertEqual(
            {op["node"] for op in history if op["type"] == "ok"}, {"n1"}
        )
        self.assertNotIn(str, {type(op.get("value")) for op in history})
        unknown = [
            op
            for op in history
            if op["type"] == "info" and op["error"] == "third read"
        ]
        self.assertTrue(unknown)
        for op in unknown:
            own = [one for one in history if one["process"] == op["process"]]
            self.assertIs(own[-1], op)


class EveryWorkload(SystemTest):
    def test_runs_are_valid_and_requests_keep_their_form(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        workloads = sorted(
            {workload for workload, _ in pinned_requests()} - {"register", *RolesAndSteps.WORKLOADS}
        )
        self.assertEqual(len(workloads), 15)

        def run(workload):
            plan = {**SHORT_PLAN, "workload": {"name": workload}}
            if workload == "lock":
                plan["lock"] = {"ttl": "10s", "server_timeout": "5s"}
            file = folder / f"{workload}.yaml"
            file.write_text(json.dumps(plan))
            return Run(folder / workload, "--plan", file, "--system", LEDGER)

        with concurrent.futures.ThreadPoolExecutor(5) as pool:
            for workload, finished in zip(workloads, pool.map(run, workloads)):
                with self.subTest(workload):
                    self.assert_valid(finished)
                    self.assert_requests(finished, workload)


class RolesAndSteps(SystemTest):
    WORKLOADS = {
        "mutex": {},
        "kafka": {"keys": 2, "messages_per_key": 8, "transactions": 50, "subscriptions": 50},
        "visits": {},
    }

    @classmethod
    def setUpClass(cls):
        folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        arguments = {"depot": [DEPOT / "plan.yaml"], "broken": [DEPOT / "plan.yaml", "--set", "broken=yes"]}
        for name, options in cls.WORKLOADS.items():
            plan = {**SHORT_PLAN, "nodes": 3, "time_limit": "2s", "workload": {"name": name, **options}}
            (folder / f"{name}.yaml").write_text(json.dumps({**plan, "client": {"nodes": "n1,n2"}}))
            arguments[name] = [folder / f"{name}.yaml", "--system", DEPOT]
        with concurrent.futures.ThreadPoolExecutor(5) as pool:
            runs = pool.map(lambda name: Run(folder / name, "--plan", *arguments[name]), arguments)
            cls.runs = dict(zip(arguments, runs))
        cls.depot = cls.runs["depot"]

    def setUp(self):
        self.assert_valid(self.depot)

    def printed(self, node, name):
        return self.depot.read(f"nodes/{node}/{name}.log").splitlines()

    def test_each_role_has_its_steps_and_processes(self):
        self.assertEqual(self.printed("n1", "steps"), ["before back"])
        self.assertEqual(self.printed("n1", "greeter"), ["back runs old"])
        self.assertEqual(self.printed("n2", "steps"), ["before front", "after first front"])

    def test_an_upgrade_runs_its_command_and_sets_an_option(self):
        self.assertEqual(self.printed("n2", "faults"), ["migrates front"])
        self.assertEqual(self.printed("n2", "greeter"), ["front runs old", "front runs new"])

    def test_a_wiped_node_begins_again_with_other_processes(self):
        self.assertEqual(self.printed("n3", "steps"), ["before spare", "label"] * 2)
        self.assertEqual(self.printed("n3", "greeter"), ["spare waits", "spare is new"])

    def test_processes_that_exit_on_purpose_start_again(self):
        for name, code in ("once", 75), ("again", 3):
            self.assertRegex(self.depot.read("nodes/node-1.log"),
                             rf"(?m)^ordeal-supervisor: {name} .* {code}\b")

    def test_the_verdict_has_the_faults_the_logs_and_what_the_checker_left_out(self):
        verdict = json.loads(self.depot.read("verdict.json"))
        self.assertEqual((verdict["faults"]["verified"], verdict["faults"]["healed"]), (3, 3))
        self.assertIn("logs", [finding["checker"] for finding in verdict["findings"]])
        self.assertIn({"code": "by-checker-program", "text": "3 nodes within 20000 ms"}, verdict["unchecked"])

    def test_the_generator_gets_every_event(self):
        events = json_lines(self.depot.folder / "nodes/generator.log")
        members = {"probe": set(), "next": {"client", "process"}, "final": set(),
                   "result": {"client", "process", "type", "f", "key", "value"}}
        self.assertEqual(events[0]["event"], "probe")
        self.assertEqual({event["event"] for event in events}, set(members))
        for event in events:
            self.assertLessEqual(members[event["event"]], set(event))

    def test_the_client_is_asked_whether_the_cluster_is_ready(self):
        self.assertIn("ready", [request["f"] for request in self.depot.requests])

    def test_a_fatal_setup_ends_the_run(self):
        finished = self.runs["broken"].finished
        self.assertEqual(finished.returncode, 254, finished.stdout)
        self.assertIn("the depot is closed", finished.stdout)

    def test_new_workloads_are_valid_and_their_requests_keep_their_form(self):
        for workload in self.WORKLOADS:
            with self.subTest(workload):
                self.assert_valid(self.runs[workload])
                self.assert_requests(self.runs[workload], workload)
        self.assertIn("door", [request.get("key") for request in self.runs["visits"].requests])


@unittest.skipUnless(shutil.which("curl"), "curl is not installed")
class Commands(SystemTest):
    def test_the_suite_passes(self):
        store = self.enterContext(tempfile.TemporaryDirectory())
        plan = TILL.parent / "store/suite/latest/plan.yaml"
        self.assert_valid(Run(store, "--system", TILL, "--workload", "test", "--plan", plan))


if __name__ == "__main__":
    test_main.main()
