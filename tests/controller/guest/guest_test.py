"""`ordeal run --env vm` and `ordeal replay`. ORDEAL names the program, RACY_STORE the server of racer/,
and KERNELS a folder with Debian's package of a kernel."""
import contextlib
import json
import os
import pty
import re
import select
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

import test_main

ORDEAL = Path(os.environ["ORDEAL"]).resolve()
HERE = Path(__file__).resolve().parent
QEMU = shutil.which("qemu-system-x86_64")
NOBODY = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]
TOP = Path()


def make_cache(folder):
    (folder / "ordeal/vm").mkdir(parents=True)
    for package in Path(os.environ["KERNELS"]).glob("linux-image-*.deb"):
        shutil.copy(package, folder / "ordeal/vm")
    return folder


def setUpModule():
    global TOP
    if not (QEMU and shutil.which("mkfs.erofs") and list(Path(os.environ["KERNELS"]).glob("*.deb"))):
        raise unittest.SkipTest("QEMU, erofs-utils or the kernel is missing")
    folder = tempfile.TemporaryDirectory(dir="/var/tmp")
    unittest.addModuleCleanup(folder.cleanup)
    TOP = Path(folder.name)
    TOP.chmod(0o755)
    if "ORDEAL_TEST_KEEPS_CACHE" not in os.environ:
        os.environ["XDG_CACHE_HOME"] = str(make_cache(TOP / "cache"))


class Guest(unittest.TestCase):
    def setUp(self):
        self.top = Path(tempfile.mkdtemp(dir=TOP))
        self.top.chmod(0o755)
        self.latest = self.top / "store/latest"
        self.program = [ORDEAL]

    def start(self, *arguments, **options):
        options = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, **options}
        return subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *self.program, *map(str, arguments)],
                                cwd=self.top, text=True, stderr=subprocess.STDOUT, **options)

    def ordeal(self, expected, *arguments, script=""):
        with self.start(*arguments) as process:
            said = process.communicate(script)[0]
        self.assertIn(process.returncode, expected if isinstance(expected, tuple) else [expected], said)
        return " ".join(said.split())

    def plan(self, time_limit, *events, packets="auto", **more):
        plan = {"version": 1, "time_limit": time_limit, "load": {"concurrency": 3, "rate": 20},
                "client": {"operation_timeout": "500ms", "attempt_timeout": "200ms"},
                "faults": {"events": events, "packets": packets}, "expect": {"operations": 10}, **more}
        (self.top / "plan.yaml").write_text(json.dumps(plan))
        return "run", "--env", "vm", "--plan", "plan.yaml"

    def racer(self, *options):
        if not (self.top / "racer").exists():
            shutil.copytree(HERE / "racer", self.top / "racer")
            shutil.copy(os.environ["RACY_STORE"], self.top / "store-server")
        return "run", "--env", "vm", "--system", "racer", "--set", f"server={self.top}/store-server", *options

    def replay(self, expected, run=None):
        run, output = run or self.latest, Path(tempfile.mkdtemp(dir=self.top))
        output.chmod(0o777)
        self.assertIn("replayed: the history", self.ordeal(expected, "replay", run, "-o", output))
        logs = [log.relative_to(run) for log in run.glob("nodes/*.log")]
        self.assertTrue(logs)
        for name in "history.jsonl", *logs:
            self.assertEqual((output / name).read_bytes(), (run / name).read_bytes(), name)

    def history(self):
        return [json.loads(line) for line in (self.latest / "history.jsonl").read_text().splitlines()]

    def verdict(self):
        return json.loads((self.latest / "verdict.json").read_text())

    def use_qemu_wrapper(self, body):
        (self.top / "path").mkdir()
        wrapper = self.top / "path/qemu-system-x86_64"
        wrapper.write_text(f"#!/bin/bash\n{body}\n")
        wrapper.chmod(0o755)
        self.program = ["env", f"PATH={wrapper.parent}:{os.environ['PATH']}", ORDEAL]


def fault(at, length, kind, **more):
    return {"at": at, "for": length, "fault": kind, **more}


class Short(Guest):
    def test_a_run_is_replayed_and_stopped_for_a_shell(self):
        delay = fault("200ms", "600ms", "packets", shape="delay", delay="30ms", target="n2")
        self.ordeal(0, *self.plan("1500ms", delay, packets="tc", nodes=2), "--seed", 1)
        self.assertEqual(self.verdict()["faults"]["healed"], 1)
        self.replay(0)

        # The probes have seen the delay, and its heal is still to come.
        began, healing = [op["time"] for op in self.history() if "packets" in op["f"]][1:3]
        until = (began + healing) // 2
        said = self.ordeal(7, "replay", self.latest, "--until", f"{until}ns", "--shell", "n2", "-o", "part",
                           script="tc qdisc; ip -4 address; ls $RUN/data/$NODE; exit 7")
        self.assertRegex(said, r"netem .* delay 30ms .* 10\.118\.0\.2/24 .* pid\.json")
        lines = (self.top / "part/history.jsonl").read_text().splitlines()
        self.assertEqual(list(map(json.loads, lines)), [op for op in self.history() if op["time"] < until])

        self.assertIn("the history ends at", self.ordeal(254, "replay", self.latest, "--until", "1h"))
        self.assertIn("needs --until", self.ordeal(254, "replay", self.latest, "--shell", "n1"))
        self.assertIn("n1 to n2", self.ordeal(254, "replay", self.latest, "--until", 1, "--shell", "n3"))
        self.use_qemu_wrapper(f'exec {QEMU} "$@"')
        self.assertRegex(self.ordeal(255, "replay", self.latest), "another build of QEMU.* was .* and is")


class Exact(Guest):
    def check(self, program, *events, options=(), codes=(0,), length="4s", **more):
        if not list(Path("/").glob(program)):
            self.skipTest(f"/{program} is not installed")
        command = *self.plan(length, *events, **more), *options
        self.ordeal(codes, *command, "--seed", 2)
        other = self.history()
        self.ordeal(codes, *command, "--seed", 1)
        self.assertNotEqual(self.history(), other)
        self.assertEqual(self.verdict()["faults"]["verified"], len(events))
        for _ in range(3):
            self.replay(self.verdict()["exit_code"])

    def test_raft(self):
        self.check("bin/sh", fault("200ms", "700ms", "partition", shape="isolate-one", target="leader"),
                   fault("1200ms", "500ms", "packets", shape="loss", target="n3"),
                   fault("2s", "500ms", "clock", shape="jump-forward", target="n3"),
                   fault("3s", "500ms", "power", target="n2"), length="7s", nodes=3)

    def test_etcd(self):
        self.check("usr/bin/etcd",
                   fault("500ms", "1500ms", "partition", shape="isolate-one", target="leader"),
                   fault("2500ms", "500ms", "kill", target="n2"), options=["--system", "etcd"])

    def test_postgresql(self):
        self.check("usr/lib/postgresql/*/bin/postgres", fault("500ms", "500ms", "pause", target="n2"),
                   fault("1500ms", "500ms", "kill", target="n1"), options=["--system", "postgresql-standby"],
                   workload={"name": "list-append"})

    def test_redis_also_on_a_busy_machine_and_for_an_ordinary_user(self):
        self.check("usr/bin/redis-sentinel",
                   fault("500ms", "2500ms", "partition", shape="isolate-one", target="n1"),
                   fault("3500ms", "300ms", "kill", target="n3"), options=["--system", "redis"], codes=(0, 1))
        code = self.verdict()["exit_code"]
        with contextlib.ExitStack() as stack:
            for _ in range(4):
                busy = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", "sh", "-c", "while :; do :; done"])
                stack.enter_context(busy)
                stack.callback(busy.kill)
            self.replay(code)
        if os.geteuid() != 0:
            self.skipTest("only root can become another user")
        # That user has no image and no snapshot, and makes them again.
        shutil.copytree(ORDEAL.parent, self.top / "bin")
        home = make_cache(self.top / "home/.cache").parent
        subprocess.run(["chown", "-R", "65534", home], check=True)
        self.program = [*NOBODY, "env", "-i", "PATH=/usr/bin", f"HOME={home}", self.top / "bin/ordeal"]
        self.replay(code)


class Refusals(Guest):
    def test_a_qemu_that_does_not_record_fails_the_self_test(self):
        self.use_qemu_wrapper(f'exec {QEMU} "${{@/,rr=record,rrfile=\\/dev\\/null/}}"')
        self.assertIn("the self-test failed", self.ordeal(255, *self.plan("1s")))

    def test_a_replay_names_what_differs(self):
        self.ordeal(0, *self.racer("--set", "locked=yes", "--time-limit", "1s"))
        for name, said in ("system/client.py", "client.py was"), ("nodes/agent-1.log", "1.log differs"):
            before = (self.latest / name).read_bytes()
            (self.latest / name).write_bytes(before + b"\n")
            self.assertIn(said, self.ordeal((254, 255), "replay", self.latest, "-o", Path(name).stem))
            (self.latest / name).write_bytes(before)

        key = json.loads((self.latest / "vm.json").read_text())["image_key"]
        image = Path(os.environ["XDG_CACHE_HOME"], f"ordeal/vm/image-{key}")
        with (image / "initrd").open("ab") as initrd:
            initrd.write(b"\0")
        self.assertIn("has another image", self.ordeal(255, "replay", self.latest))
        shutil.rmtree(image)
        with (self.top / "store-server").open("ab") as server:
            server.write(b"\0")
        self.assertRegex(self.ordeal(255, "replay", self.latest), r"/store-server was \w+, and is \w+$")

    def test_a_home_folder_and_private_files_stay_out(self):
        command = self.racer("--set", "locked=yes", "--time-limit", "1s")
        system = self.top / "racer/system.yaml"
        text = system.read_text()
        system.write_text(f"{text}vm: {{paths: [{Path.home()}]}}\n")
        self.assertIn("holds a home folder", self.ordeal(254, *command, "--dry-run"))
        system.write_text(text)
        (self.top / "racer/.env").write_text("KEY=quince\n")
        (self.top / "racer/key").touch(0o600)
        self.assertIn("the guest lacks .env of the system's folder", self.ordeal(0, *command))
        (self.latest / "system/key").chmod(0o644)
        said = self.ordeal(0, "replay", self.latest, "--until", 0, "--shell", "n1",
                           script="echo files: $(ls -A /system /home /root 2>&-; stat -c%a /system/key)")
        self.assertIn("files: /root: /system: client.py key system.yaml 600", said)

    def test_a_damaged_kernel_is_named(self):
        package = next(make_cache(self.top / "cache").rglob("*.deb"))
        os.truncate(package, 1_000_000)
        self.program = ["env", f"XDG_CACHE_HOME={self.top}/cache", ORDEAL]
        self.assertIn(f"no kernel could be unpacked from {package}", self.ordeal(255, *self.plan("1s")))


class Endings(Guest):
    def during_load(self, process):
        for line in process.stdout:
            if line.startswith("load "):
                return int(Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text())
        self.fail("the load did not begin")

    def test_a_guest_that_is_killed_or_hangs_leaves_no_process(self):
        for sent, message in (signal.SIGKILL, "killed by signal 9"), (signal.SIGSTOP, "the guest hangs"):
            with self.subTest(message), self.start(*self.plan("10m", nodes=1)) as process:
                qemu = self.during_load(process)
                os.kill(qemu, sent)
                self.assertIn(message, process.communicate()[0])
                self.assertEqual(process.returncode, 255)
                self.assertFalse(Path(f"/proc/{qemu}").exists())
                self.assertTrue((self.latest / "nodes/node-1.log").read_text())

    def test_a_killed_ordeal_takes_its_guest_along(self):
        with self.start(*self.plan("10m", nodes=1)) as process:
            with open(os.pidfd_open(self.during_load(process))) as qemu:
                process.kill()
                self.assertTrue(select.select([qemu], [], [], 60)[0])

    def test_an_interrupted_run_has_a_verdict_and_is_replayed(self):
        with self.start(*self.plan("10m", nodes=1)) as process:
            self.during_load(process)
            process.send_signal(signal.SIGINT)
            self.assertIn("verdict: ", process.communicate()[0])
        self.replay(process.returncode)

    def test_a_full_memory_is_no_verdict(self):
        system = self.racer()[4]
        with (self.top / system / "system.yaml").open("a") as file:
            file.write("vm: {memory: 400MiB}\n")
        for hog in "exec tail /dev/zero", "exec cat /dev/zero > file":
            (self.top / "store-server").write_text(f"#!/bin/sh\n{hog}\n")
            self.assertIn("has filled its 400 MiB", self.ordeal(255, *self.racer()))


class Shells(Guest):
    def test_a_terminal_gets_a_prompt_at_which_no_time_passes(self):
        self.ordeal(0, *self.plan("1s", nodes=2))
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        with self.start("replay", self.latest, "--until", 1, "--shell", "n2", stdin=theirs,
                        stdout=theirs) as process:
            os.close(theirs)

            def until(pattern, typed=""):
                os.write(ours, typed.encode())
                shown = ""
                while not (found := re.search(pattern, shown, re.S)):
                    shown += os.read(ours, 4096).decode()
                return found

            until(r"ordeal-node.*n2 \S+# ")
            times = [float(until(r"(\d+\.\d+) \d.*# ", "cat /proc/uptime\r")[1]) for _ in range(2)]
            self.assertLess(times[1] - times[0], 0.2)
            until("started", "echo start''ed; sleep 1000\r")
            until("# ", "\x03")
            os.write(ours, b"exit 3\r")
            self.assertEqual(process.wait(), 3)


class Faults(Guest):
    def test_tc_delays_drops_and_limits_and_heals(self):
        shapes = [{"shape": "delay", "delay": "40ms", "jitter": "10ms"}, {"shape": "loss", "share": "30%"},
                  {"shape": "throttle", "rate": 20000}, {"shape": "duplicate"}, {"shape": "reorder"}]
        events = [fault(f"{1 + 3 * i}s", "2s", "packets", target="n2", **each)
                  for i, each in enumerate(shapes)]
        self.ordeal(0, *self.plan("16s", *events, packets="tc", nodes=3))
        faults = self.verdict()["faults"]
        self.assertEqual([faults["verified"], faults["healed"], faults.get("idle", 0)], [5, 5, 0])
        ends = [json.dumps(op) for op in self.history() if op["f"] == "stop-packets"]
        self.assertEqual(sum('"by_tc"' in end for end in ends), 5)

    def test_seeds_find_a_race_between_two_threads(self):
        said = self.ordeal(1, *self.racer("--seeds", "1..40"))
        self.assertIn("Lost write", self.verdict()["headline"])
        self.assertEqual(said.count("starting the cluster in the guest"), 1)
        for _ in range(5):
            self.replay(1)
        command = json.loads((self.latest / "run.json").read_text())["inspect"]
        self.assertIn(" ".join(command[3:]), (self.latest / "report.html").read_text())
        self.assertIn("store-server", self.ordeal(0, *command[1:], script="ps -e"))
        self.ordeal(0, "export", self.latest)
        self.assertEqual({file.name for file in (self.top / "racer-bug").iterdir()},
                         {"issue.md", "plan.yaml", "report.html", "reproduce.sh", "script", "system"})
        self.assertIn("cannot repeat the guest's order", (self.top / "racer-bug/issue.md").read_text())

    def test_shrink_removes_a_fault_that_the_race_does_not_need(self):
        self.plan("1s", fault("100ms", "100ms", "pause", target="n1"), load={"concurrency": 4, "rate": 400})
        self.ordeal(1, *self.racer("--plan", "plan.yaml", "--seeds", "1..40"))
        run = self.latest.resolve()
        said = self.ordeal(0, "shrink", run, "--runs", 2)
        self.assertEqual(json.loads((run / "shrunk/result.json").read_text())["faults"], 0)
        self.replay(1, Path(re.search(r"ordeal replay (\S+)", said)[1]))


if __name__ == "__main__":
    test_main.main()
