"""What the tests of a compose file and of a chart share. They use docs/examples/shop as a user would."""

import json
import os
import re
import runpy
import shutil
import signal
import socket
import subprocess
import tempfile
import threading
import time
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
ORDEAL = os.environ["ORDEAL"]
disagreements = runpy.run_path(ROOT / "tests/support/check_again.py")["disagreements"]

FAULTS_ON_DB = """\
version: 1
time_limit: 20s
load: {concurrency: 4, rate: 20}
expect: {operations: 5}
faults:
  events:
    - {at: 1s, for: 2s, fault: disk, shape: slow, target: db}
    - {at: 4s, for: 2s, fault: clock, shape: jump-forward, target: db}
    - {at: 8s, for: 3s, fault: partition, target: worker, to: db, reject: true}
    - {at: 13s, for: 1s, fault: pause, target: db-1}
    - {at: 16s, for: 1s, fault: kill, target: db}
"""
CUT_FROM_DB = """\
version: 1
time_limit: 16s
load: {concurrency: 4, rate: 20}
faults:
  events:
    - {at: 2s, for: 2s, fault: clock, shape: jump-forward, target: db}
    - {at: 8s, for: 3s, fault: partition, target: worker, to: db, reject: true}
"""
FAULTS_IN_WRITES = """\
version: 1
time_limit: 24s
load: {concurrency: 4, rate: 20}
expect: {operations: 5}
faults:
  events:
    - {when: file-call, call: sync, file: "*pg_wal/*", at: 1s, for: 1s, fault: kill, target: that-node}
    - {when: file-call, call: sync, file: "*pg_wal/*", at: 10s, for: 1s,
       fault: power, shape: torn, target: db}
    - {at: 20s, for: 1s, fault: power, shape: strict, target: db}
"""
FAULTS_ON_MESSAGES = """\
version: 1
time_limit: 26s
load: {concurrency: 4, rate: 20}
expect: {operations: 5}
faults:
  events:
    - {at: 2s, for: 4s, fault: dns, shape: fail, target: caller, names: db}
    - {at: 7s, for: 2s, fault: request, shape: lose-reply, target: web, to: db, share: 30%}
    - {at: 11s, for: 2s, fault: request, shape: lose-reply, target: web, to: queue, share: 30%}
    - {at: 15s, for: 2s, fault: request, shape: status, target: web, method: POST}
    - {at: 19s, when: net-call, node: web, peer: queue, begins: "*LPUSH", for: 1s,
       fault: kill, target: that-node}
"""
NO_FAULTS = "version: 1\ntime_limit: 4s\nload: {concurrency: 2, rate: 20}\n"


def shell(*command, **options):
    done = subprocess.run(command, text=True, capture_output=True, **options)
    assert done.returncode == 0, f"{command}: {done.stdout}{done.stderr}"
    return done.stdout


def wait_for(condition, what):
    end = time.monotonic() + 240
    while not condition():
        assert time.monotonic() < end, f"waited in vain for {what}"
        time.sleep(0.2)


class Mock:
    """A server outside the copy, which counts connections."""

    def __init__(self, test, address):
        self.connections = 0
        self.socket = socket.create_server((address, 0))
        self.port = self.socket.getsockname()[1]
        self.address = address
        test.addCleanup(self.socket.close)
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        try:
            while True:
                self.socket.accept()[0].close()
                self.connections += 1
        except OSError:
            pass  # The test has ended.


class Shop(unittest.TestCase):
    database = "db-1"
    source = ""  # in the example
    flags = []

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name) / "project"
        shutil.copytree(ROOT / "docs/examples/shop", self.folder)
        self.system = self.folder / "shop/system.yaml"
        self.ordeal(0, "init", "shop", "--from", self.source)

    def ordeal(self, expected, *arguments):
        done = subprocess.run([ORDEAL, *arguments], cwd=self.folder, text=True, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, expected, done.stdout)
        if arguments[0] == "run":
            self.assertEqual(disagreements(self.folder / "store"), [], done.stdout)
        return done.stdout

    def run_arguments(self, plan):
        if plan:
            (self.folder / "plan.yaml").write_text(plan)
        return ["run", "--system", "shop", *self.flags, *(["--plan", "plan.yaml"] if plan else [])]

    def run_shop(self, expected, plan=None):
        return self.ordeal(expected, *self.run_arguments(plan))

    def edit(self, path, old, new):
        text = path.read_text()
        self.assertIn(old, text)
        path.write_text(text.replace(old, new))

    def use_orders_client(self):
        self.edit(self.system, "# client:", "client:")
        self.edit(self.system, "# workloads:", "workloads:")

    def stored(self, name):
        return (self.folder / "store/latest" / name).read_text()

    def anomalies(self):
        findings = json.loads(self.stored("verdict.json"))["findings"]
        return [finding.get("anomaly") for finding in findings if finding["verdict"] == "invalid"]

    def components(self):
        return {each["name"]: each for each in json.loads(self.stored("run.json"))["components"]}

    def assert_faults_on_db_were_verified(self):
        history = [json.loads(line) for line in self.stored("history.jsonl").splitlines()]
        verified = [op["f"] for op in history if op.get("process") == "nemesis" and op["type"] == "ok"]
        for kind in "kill", "pause", "disk", "clock", "partition":
            self.assertIn(f"start-{kind}", verified)

    def check_lost_order_is_found(self):
        self.use_orders_client()
        said = self.run_shop(1, FAULTS_ON_DB)
        self.assertEqual(self.anomalies(), ["lost"], said)
        self.assert_faults_on_db_were_verified()
        self.assertIn(self.database, said)
        self.assertEqual(self.components()["worker"]["connects_to"], ["db", "queue"])
        self.assertEqual(self.leftovers(), [])


class LongShop:
    """The tests that are the same on both platforms."""

    def test_first_verdict_needs_no_edit(self):
        self.run_shop(0)

    def test_default_plan_finds_the_lost_order(self):
        self.use_orders_client()
        said = self.run_shop(1)
        self.assertEqual(self.anomalies(), ["lost"], said)

    def test_safe_worker_is_valid(self):
        self.use_orders_client()
        self.set_mode("safe")
        self.run_shop(0)

    def test_comparison_marks_the_round_that_the_fix_changed(self):
        self.use_orders_client()
        self.ordeal(1, *self.run_arguments(CUT_FROM_DB), "--name", "before")
        self.set_mode("safe")
        self.ordeal(0, *self.run_arguments(CUT_FROM_DB), "--name", "after")
        said = self.ordeal(0, "compare", "store/before/latest", "store/after/latest")
        self.assertRegex(said, r"(?m)^\* +partition worker to db with reject +failed: lost write +passed$")
        self.assertRegex(said, r"(?m)^ +clock jump-forward db +\d+% +\d+%$")

    def test_exiting_worker_is_valid_and_its_restarts_are_counted(self):
        self.use_orders_client()
        self.set_mode("crash")
        self.run_shop(0, FAULTS_ON_DB)
        self.assert_faults_on_db_were_verified()
        self.assertGreater(self.components()["worker"]["restarts"], 0)

    def test_database_survives_faults_inside_its_writes(self):
        self.use_orders_client()
        self.set_mode("safe")
        said = self.ordeal(0, *self.run_arguments(FAULTS_IN_WRITES), "--verbose")
        self.assertRegex(said, rf"injected: kill {self.database} at sync \S*pg_wal/#")
        self.assertRegex(said, f"power torn {self.database}: emulated the loss")
        # The summary names only the first files that lost something.
        torn = [line for line in self.stored("history.jsonl").splitlines() if '"torn"' in line]
        self.assertRegex("\n".join(torn), r"pg_wal/\w+ kept \d+ of [1-9]\d* changed sectors")
        self.assertRegex(said, f"power strict {self.database}: emulated the loss")
        self.assertIn("faults: 3 requested, 3 took effect", said)

    def load_resolvers(self):
        """An image with a program for each of glibc, musl and Go."""
        if not shutil.which("go") or not shutil.which("musl-gcc"):
            self.skipTest("it needs golang-go and musl-tools")
        sources, image = ROOT / "tests/requests", self.folder.parent / "resolvers.tar"
        programs = {f"/bin/{name}": self.folder.parent / name for name in ("glibc", "musl", "go")}
        shell("gcc", "-o", programs["/bin/glibc"], sources / "look_up.c")
        shell("musl-gcc", "-static", "-o", programs["/bin/musl"], sources / "look_up.c")
        shell("env", "CGO_ENABLED=0", "go", "build", "-o", programs["/bin/go"], sources / "client.go")
        pack = runpy.run_path(ROOT / "docs/examples/shop/images.py")["pack"]
        pack("shop.local/resolvers:1", image, ["/usr/bin/getent"], programs, {"User": "1000"})
        self.load_image(image)

    def test_requests_and_lookups_are_struck(self):
        self.load_resolvers()
        self.use_orders_client()
        self.set_mode("safe")
        # Side by side, because musl waits for seconds after an error.
        loops = [f"while true; do {name} db && echo {name} ok || echo {name} no; sleep 0.3; done &"
                 for name in ("glibc", "musl", "go")]
        self.add_caller(" ".join(loops) + " wait", "shop.local/resolvers:1")
        said = self.ordeal(0, *self.run_arguments(FAULTS_ON_MESSAGES), "--verbose")
        self.assertIn("faults: 5 requested, 5 took effect", said)
        self.assertEqual(len(re.findall(r"affected [1-9]\d* of", said)), 4, said)
        logs = "".join(log.read_text() for log in (self.folder / "store/latest/nodes").rglob("*.log"))
        for library in "glibc", "musl", "go":
            self.assertRegex(" ".join(re.findall(library + " (ok|no)", logs)), "ok no.* ok$", library)

    def test_copy_reaches_only_what_is_allowed(self):
        mock = Mock(self, self.outside_address())
        self.add_caller(f"while true; do nc -w 1 {mock.address} {mock.port} </dev/null; sleep 0.2; done")
        self.run_shop(0, NO_FAULTS)
        self.assertEqual(mock.connections, 0)
        self.system.write_text(self.system.read_text() + f"allow: ['{mock.address}:{mock.port + 1}']\n")
        self.run_shop(0, NO_FAULTS)
        self.assertEqual(mock.connections, 0)
        self.edit(self.system, str(mock.port + 1), str(mock.port))
        self.run_shop(0, NO_FAULTS)
        self.assertGreater(mock.connections, 0)

    def test_prepare_reaches_only_what_is_allowed(self):
        outside, allowed = Mock(self, self.outside_address()), Mock(self, self.outside_address())
        # The component cannot start without the commands, and `check` needs no `write`.
        self.add_caller("test -e /tmp/prepared || exit 1; exec sleep 999")
        calls = [f"nc -w 2 {each.address} {each.port} </dev/null || true" for each in (outside, allowed)]
        commands = {"prepare": [{"in": "caller", "run": run} for run in (*calls, "mkdir /tmp/prepared")],
                    "check": {"in": "caller", "run": "test -e /tmp/prepared"}}
        with self.system.open("a") as system:
            system.write(f"allow: ['{allowed.address}:{allowed.port}']\ncommands: {json.dumps(commands)}\n")
        said = self.ordeal(0, *self.run_arguments(NO_FAULTS), "--set", "outage=1m", "--set", "timeout=20s")
        self.assertIn("`check` held", said)
        self.assertEqual((outside.connections, allowed.connections), (0, 1))

    def test_crash_loop_after_a_kill_is_invalid(self):
        self.add_caller("test -e /tmp/lock && exit 1; touch /tmp/lock; exec sleep 999")
        said = self.run_shop(1, NO_FAULTS + "expect: {recovery: 10s}\n"
                             "faults: {events: [{at: 1s, for: 1s, fault: kill, target: caller}]}\n")
        self.assertIn("caller-1 did not recover", said)

    def test_own_copy_is_untouched(self):
        self.start_own_copy()
        before = self.own_copy_state()
        self.check_lost_order_is_found()
        self.assertEqual(self.own_copy_state(), before)

    def test_nothing_remains_after_a_kill(self):
        with subprocess.Popen([ORDEAL, *self.run_arguments(None)], cwd=self.folder, stdin=subprocess.DEVNULL,
                              stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as run:
            try:
                self.wait_for_a_fault()
                self.assertNotEqual(self.leftovers(), [])
            finally:
                run.send_signal(signal.SIGKILL)
        wait_for(lambda: not self.leftovers(), "the removal of the copy")

    def wait_for_a_fault(self):
        history = self.folder / "store/latest/history.jsonl"
        wait_for(lambda: history.exists() and '"nemesis"' in history.read_text(), "a fault")

    def test_attached_exiting_worker_is_valid(self):
        self.use_orders_client()
        self.set_mode("crash")
        said = self.ordeal(0, *self.run_arguments(None), *self.start_own_copy(), "--time-limit", "60")
        self.assertIn("worker→db", said)
