"""Faults inside a write, on small stores and on real databases. Usage: disks_test.py ORDEAL [CLASS[.TEST]...]

The variable ORDEAL_ENV names the environment. It is `local` by default.
"""

import concurrent.futures
import contextlib
import ctypes
import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import unittest

import test_main

HERE = pathlib.Path(__file__).resolve().parent
ORDEAL = os.path.abspath(sys.argv.pop(1))
ENVIRONMENT = os.environ.get("ORDEAL_ENV", "local")
VALID, INVALID, VACUOUS, REFUSED, NO_ENVIRONMENT = 0, 1, 2, 254, 255


def at_call(call, fault, times=(1,), more=""):
    return [f"when: file-call, call: {call}, at: {at}s, for: 100ms, fault: {fault}, target: that-node{more}"
            for at in times]


KILL_LATER = "at: 4s, for: 100ms, fault: kill"
FAULTS = {
    "full": ["at: 200ms, for: 1500ms, fault: disk, shape: full", KILL_LATER],
    "torn": at_call("sync", "power, shape: torn", (0.5, 1.5, 2.5, 3.5)),
    "strict": [f"at: {at}s, for: 100ms, fault: power, shape: strict" for at in (1, 3)],
    "plain": [f"at: {at}s, for: 100ms, fault: power" for at in (1, 3)],
    "kill": at_call("write", "kill", (1, 3)),
    "short": ["at: 1s, for: 1s, fault: disk, shape: short-write, share: 30%", KILL_LATER],
    "error": ["at: 1s, for: 1s, fault: disk, shape: error, share: 20%", KILL_LATER],
    "sync": ["at: 1s, for: 1s, fault: disk, shape: sync-error, calls: 1", "at: 4s, for: 100ms, fault: power"],
}
ONE_FAILED_SYNC = at_call("sync", "disk, shape: sync-error, calls: 1")
FOUND_BY = {"log-no-rollback": "full", "log-strict-tail": "torn", "rename-no-folder-sync": "strict",
            "rename-no-file-sync": "strict", "create-no-folder-sync": "strict", "overwrite": "kill",
            "log-syncs-again": "sync"}


class Run:
    def __init__(self, events, *flags, seconds=6, system="sets", plan="workload: set"):
        with tempfile.TemporaryDirectory() as folder:
            os.chmod(folder, 0o755)  # PostgreSQL is another user.
            pathlib.Path(folder, "plan.yaml").write_text(
                f"version: 1\ntime_limit: {seconds}s\n{plan}\nload: {{concurrency: 3, rate: 40}}\n"
                "client: {operation_timeout: 1s, attempt_timeout: 500ms}\nexpect: {operations: 10}\n"
                "faults:\n  events:\n" + "".join(f"    - {{{event}}}\n" for event in events))
            if system:
                flags = ("--system", HERE / system if (HERE / system).exists() else system, *flags)
            done = subprocess.run([ORDEAL, "run", "-v", "--plan", "plan.yaml", "--env", ENVIRONMENT, *flags],
                                  cwd=folder, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
            self.code, self.said = done.returncode, done.stdout
            self.words = " ".join(self.said.split())
            history = pathlib.Path(folder, "store/latest/history.jsonl")
            self.history = list(map(json.loads, history.read_text().splitlines())) if history.exists() else []

    def verified(self, kind):
        return [op["value"] for op in self.history if op.get("f") == f"start-{kind}" and op["type"] == "ok"]

    def errors(self):
        return [op["error"] for op in self.history if "Errno" in op.get("error", "")]


class Pair(contextlib.ExitStack):
    """An agent and a supervisor without a controller, in a network of their own."""

    def start(self, *command, **options):
        process = self.enter_context(subprocess.Popen(command, text=True, stderr=subprocess.PIPE, **options))
        self.callback(process.kill)
        return process

    def ask(self, method, path, body=""):
        return subprocess.check_output(
            [*self.inside, "curl", "-sS", "--noproxy", "*", "-X", method, "-d", body,
             "-H", "Authorization: Bearer word", "127.0.0.1:7000" + path], text=True)

    def hold_a_write(self):
        programs = pathlib.Path(ORDEAL).parent
        self.folder = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory()))
        (self.folder / "data").mkdir()
        pid_file = self.folder / "pid.json"
        self.agent = self.start(
            "unshare", "-Urn", "setpriv", "--pdeathsig=KILL",
            "sh", "-c", 'ip link set lo up && exec "$@"', "-",
            programs / "ordeal-agent", "--node=n1", "--peer=n1", "--listen=127.0.0.1:7000",
            "--state", self.folder, "--pid-file", pid_file, "--data", self.folder / "data",
            env={**os.environ, "ORDEAL_AGENT_TOKEN": "word"})
        next(line for line in self.agent.stderr if "listens on" in line)
        self.inside = ["nsenter", "-U", "-n", "--preserve-credentials", f"--target={self.agent.pid}"]
        self.ask("PUT", "/file-calls", '{"ttl_ms": 600000, "points": [{"call": "write"}]}')
        self.node = self.start(*self.inside, "setpriv", "--pdeathsig=KILL", programs / "ordeal-supervisor",
                               "--container", pid_file, "calls=changes", "--", "sh", "-c",
                               "(printf a && printf b) > data/file && exit 7", cwd=self.folder)
        while not json.loads(self.ask("POST", "/file-calls/held"))["held"]:
            assert self.node.poll() is None


def store(style, events, **options):
    return Run(events, "--set", f"style={style}", **options)


def side_by_side(*makers):
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        return list(pool.map(lambda make: make(), makers))


class Disks(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        dry = Run(FAULTS["torn"], "--dry-run")
        if dry.code in (REFUSED, NO_ENVIRONMENT):
            print("skipped: " + dry.said)
            sys.exit(77)

    def expect(self, code, run):
        self.assertEqual(run.code, code, run.said[-4000:])
        return run


class Short(Disks):
    def test_each_fault_finds_its_bug(self):
        full, torn, strict = (self.expect(INVALID, run) for run in side_by_side(
            *(lambda style=style: store(style, FAULTS[FOUND_BY[style]]) for style in list(FOUND_BY)[:3])))
        self.assertIn("cut 1 write short", full.words)
        self.assertRegex(torn.words, r"On n1, log kept \d+ of 50\d\d appended bytes")
        self.assertIn("state is the older file again", strict.words)
        self.assertIn("only on some file systems", strict.words)

    def test_correct_stores_survive(self):
        events = [*at_call("sync", "power, shape: torn"), "at: 3s, for: 100ms, fault: power, shape: strict",
                  "at: 5s, for: 100ms, fault: power"]
        for run in side_by_side(lambda: store("log", events), lambda: store("rename", events),
                                lambda: Run(events, "--set", "server=sqlite.py", "--set", "style=wal-full")):
            self.assertEqual(len(self.expect(VALID, run).verified("power")), 3)

    def test_the_restart_that_reads_the_disk_drops_the_bytes_of_a_failed_sync(self):
        wrong, correct = side_by_side(*(lambda style=style: store(style, ONE_FAILED_SYNC, seconds=2)
                                        for style in ("log-syncs-again", "log")))
        self.assertRegex(self.expect(INVALID, wrong).words, r"n1 lost 50\d\d bytes whose sync had failed")
        self.assertEqual(len(self.expect(VALID, correct).verified("shutdown")), 1)

    def test_one_call_fails(self):
        one, elsewhere, read = side_by_side(
            lambda: store("rename", at_call("rename", "disk, shape: full", more=", calls: 1"), seconds=2),
            lambda: store("rename", ["at: 0s, for: 1s, fault: disk, shape: error, files: state"], seconds=2),
            lambda: store("log", ["at: 500ms, for: 100ms, fault: kill",
                                  *at_call("read", "disk, shape: read-error", (0,))], seconds=4))
        self.assertEqual(self.expect(VALID, one).errors(),
                         ["[Errno 28] No space left on device: 'state.tmp' -> 'state'"])
        self.assertEqual(set(self.expect(VALID, elsewhere).errors()),
                         {"[Errno 5] Input/output error: 'state.tmp' -> 'state'"})
        self.assertIn("failed 1 call", self.expect(VALID, read).words)

    def test_the_listener_accuses_nobody_and_hides_nothing(self):
        loss = FAULTS["strict"][:1]
        styles = "rename+timer", "rename-no-file-sync+ring"
        timer, ring = side_by_side(*(lambda one=one: store(one, loss, seconds=3) for one in styles))
        self.expect(VALID, timer)
        self.assertIn("io_uring was refused to n1", self.expect(INVALID, ring).words)

    def test_no_call_waits_for_an_agent_that_has_gone(self):
        for ending, survives in (signal.SIGTERM, True), (signal.SIGKILL, False):
            with self.subTest(ending), Pair() as pair:
                pair.hold_a_write()
                pair.agent.send_signal(ending)
                # The supervisor logs the end of its replica.
                line = next(line for line in pair.node.stderr if "ended with" in line)
                self.assertIn("exit code 7" if survives else "signal 9", line)
                self.assertEqual((pair.folder / "data/file").read_text(), "ab" if survives else "")


class IoUring(Disks):
    """For `local` alone, because a container's own filter may refuse io_uring."""

    def test_a_store_that_needs_it_gets_it_and_is_not_checked_for_durability(self):
        if ctypes.CDLL(None).syscall(425, 4, ctypes.create_string_buffer(120)) < 0:
            self.skipTest("this machine allows no io_uring")
        run = store("log+needs-ring", FAULTS["strict"][:1], seconds=3)
        self.assertIn(run.code, (VALID, VACUOUS), run.said)
        self.assertIn("n1 did not start without io_uring", run.words)
        self.assertIn("durability, because the system uses io_uring", run.words)


class Styles(Disks):
    def test_an_exit_after_an_interrupted_call_is_not_a_crash(self):
        run = self.expect(VACUOUS, store("rename+stdio-timer", FAULTS["strict"][:1]))
        self.assertIn("SA_RESTART", run.words)

    def test_each_bug_is_found_every_time(self):
        styles = 3 * list(FOUND_BY)
        runs = side_by_side(*(lambda style=style: store(style, FAULTS[FOUND_BY[style]]) for style in styles))
        for style, run in zip(styles, runs):
            with self.subTest(style):
                self.expect(INVALID, run)

    def test_long_values_let_a_loss_tear_a_record(self):
        plan = "workload: {name: register, value_size: 700, mix: {read: 1, write: 3}}"
        events = at_call("sync", "power, shape: torn", [0.5 + 2 * i for i in range(8)])
        for style, code in ("log-strict-tail", INVALID), ("log", VALID):
            flags = "--set", "server=registers.py", "--set", "style=" + style
            run = self.expect(code, Run(events, *flags, seconds=18, plan=plan))
            self.assertRegex(run.words, r"log kept \d+ of 7\d\d appended bytes")

    def test_correct_stores_survive_every_fault(self):
        pairs = 3 * [(style, fault) for style in ("log", "rename") for fault in FAULTS]
        runs = side_by_side(*(lambda pair=pair: store(pair[0], FAULTS[pair[1]]) for pair in pairs))
        for pair, run in zip(pairs, runs):
            with self.subTest(pair):
                self.expect(VALID, run)


class Databases(Disks):
    def lose_power(self, name, shape, losses):
        # Each loss waits until the system works again, and then skips the rest of its period.
        syncs = not name.endswith("off")
        period = 60 if syncs else 10  # Without syncs, it may never work again.
        events = [f"when: file-call, call: {'sync' if i % 2 and syncs else 'write'}, count: {40 + i % 7}, "
                  f"at: {period * i}s, within: {period - 1}s, skip: true, after: {i % 3 * 5}ms, "
                  f"for: 100ms, fault: power, shape: {shape}, target: all" for i in range(losses)]
        return self.meet(name, events, period * losses + 3)

    def meet(self, name, events, seconds):
        if name.startswith("lmdb"):
            return Run(events, "--set", "server=lightning.py", "--set", "style=" + name[5:], seconds=seconds)
        if name.startswith("sqlite"):
            return Run(events, "--set", "server=sqlite.py", "--set", "style=" + name[7:], seconds=seconds)
        if name.startswith("postgresql"):
            return Run(events, "--set", "fsync=" + name[11:], seconds=seconds, system="postgresql")
        flags = ["--set", f"server={HERE / 'etcd_without_syncs'}"] if name == "etcd-off" else []
        return Run(events, *flags, seconds=seconds, system="" if name == "raft" else "etcd",
                   plan="nodes: 3\nworkload: list-append")

    def check(self, shape, losses, expected):
        runs = side_by_side(*(lambda name=name: self.lose_power(name, shape, losses) for name in expected))
        for name, run in zip(expected, runs):
            verified = run.verified("power")
            took = sum(any(node["lost_bytes"] for node in loss["measured"].values()) for loss in verified)
            print(f"{name}, {shape}: exit code {run.code}; {took} of {len(verified)} losses took data",
                  flush=True)
            with self.subTest(name):
                self.expect(expected[name], run)
                self.assertTrue(run.code == INVALID or len(verified) == losses, run.said[-2000:])

    def test_they_survive_torn_losses(self):
        names = "etcd", "raft", "postgresql-on", "sqlite-wal-full", "sqlite-delete-full"
        self.check("torn", 100, dict.fromkeys(names, VALID))

    def test_they_survive_a_failed_call_before_a_kill_or_a_torn_loss(self):
        def rounds(name):
            events = []
            for i in range(30):
                # LMDB makes no write that could be cut if it uses a mapping.
                shape = "short-write" if i % 2 and name != "lmdb-map" else "sync-error, calls: 1"
                end = "kill" if i % 4 < 2 else "power, shape: torn"
                when = "when: file-call, call: sync, count: 20, within: 29s, skip: true, " \
                       "node: n1, target: n1"
                events += [f"{when}, at: {60 * i}s, for: 1s, fault: disk, shape: {shape}",
                           f"{when}, at: {60 * i + 30}s, for: 100ms, fault: {end}"]
            return self.meet(name, events, 60 * 30 + 3)

        names = ["etcd", "raft", "postgresql-on", "sqlite-wal-full", "sqlite-delete-full"]
        if subprocess.run(["/usr/bin/python3", "-c", "import lmdb"]).returncode == 0:
            names += ["lmdb-write", "lmdb-map"]
        else:
            print("skipped: LMDB, which needs python3-lmdb")
        for name, run in zip(names, side_by_side(*(lambda name=name: rounds(name) for name in names))):
            with self.subTest(name):
                self.expect(VALID, run)
                # A node that exits only after the heal is restarted, by a kill that is not in the plan.
                counts = [sum(fault.get("restart") != "late-exit" for fault in run.verified(kind))
                          for kind in ("disk", "kill", "power")]
                self.assertEqual(counts, [30, 16, 14])

    def test_they_survive_the_restart_after_a_failed_sync(self):
        for name in "etcd", "postgresql-on", "sqlite-wal-full", "sqlite-delete-full":
            with self.subTest(name):
                run = self.expect(VALID, self.meet(name, ONE_FAILED_SYNC, 6))
                self.assertEqual(len(run.verified("shutdown")), 1)

    def test_without_syncs_they_fail(self):
        names = "etcd-off", "postgresql-off", "sqlite-wal-off", "sqlite-delete-off"
        self.check("torn", 10, dict.fromkeys(names, INVALID))

    def test_a_full_disk_tears_no_sector_of_a_preallocated_log(self):
        events = [f"at: {at}s, for: 550ms, fault: disk, shape: full, target: leader, share: 100%"
                  for at in (1, 6, 11)]
        self.expect(VALID, Run(events, seconds=20, system="etcd", plan="workload: list-append"))

    def test_strict_losses(self):
        names = "etcd", "raft", "postgresql-on", "sqlite-wal-full", "sqlite-delete-extra"
        # Only `extra` syncs the folder after the journal is deleted, which is what commits.
        self.check("strict", 20, {**dict.fromkeys(names, VALID), "sqlite-delete-full": INVALID})


test_main.main()
