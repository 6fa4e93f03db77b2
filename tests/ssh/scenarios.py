"""Tests `--env ssh` on the machines of the lab. Usage: lab/with python3 scenarios.py ORDEAL [CLASS[.TEST]...]

The tests look at the machines through their namespaces, so they rely on neither SSH nor an agent.
"""

import contextlib
import json
import os
import pathlib
import pty
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
import unittest

import test_main

LAB = pathlib.Path(os.environ["SSH_LAB"])
ORDEAL = os.path.abspath(sys.argv.pop(1))
CONFIG = str(LAB / "ssh_config")
HOSTS = ["db1", "db2", "db3"]
CLEAN_WITHIN = 45
PARTITION = "{at: 500ms, for: 4s, fault: partition, shape: isolate-one, target: n1}"
# Two leave a chain behind, and the pause needs a signal to end.
LASTING_FAULTS = [
    "{at: 100ms, for: LENGTHs, fault: partition, shape: isolate-one, target: n1}",
    "{at: 100ms, for: LENGTHs, fault: pause, target: n3}",
    "{at: 100ms, for: LENGTHs, fault: gray, shape: flaky-requests, target: n2}",
]
READS_CLOCK = """import threading, time
threading.Thread(target=lambda: [time.sleep(0.05) for _ in iter(time.time, 0)], daemon=True).start()
"""
RULES = "(iptables-save; ip6tables-save) | grep -E '^(-A|:[^ ]* -)' | sed 's/ \\[.*//'"
NFT_RULES = "nft --stateless list ruleset"
# Each line broke a run, or would with an IgnoreUnknown of Ordeal's own.
AWKWARD_CONFIG = """IgnoreUnknown UseKeychain
UseKeychain yes
DynamicForward 1080
RemoteForward 8000 127.0.0.1:9
ExitOnForwardFailure yes
StdinNull yes
SessionType none
ForkAfterAuthentication yes
Host db3
  ClearAllForwardings yes
"""
OLD_SSH = """#!/bin/sh
for word; do
  case $word in StdinNull=*|SessionType=*|ForkAfterAuthentication=*|RemoteCommand=*) exit 255;; esac
done
PATH=${PATH#*:} exec ssh "$@"
"""
WITHOUT_XT_TIME = """#!/bin/sh
rules=$(cat)
case $rules in *"-m time"*) echo "Extension time revision 0 not supported" >&2; exit 4;; esac
echo "$rules" | iptables-nft-restore "$@"
"""


def on(host, script):
    pid = (LAB / host / "pid").read_text().strip()
    command = ["nsenter", "--target", pid, "--net", "--mount", "--pid", "--root", "--wd", "sh", "-c", script]
    return subprocess.run(command, capture_output=True, text=True).stdout


def state_of(host):
    """As a set of lines. An sshd may wait for hours on a dead link, so its processes are left out."""
    scripts = {
        "rule": RULES + " | cat -n",
        "nft": NFT_RULES + " | grep -o 'table inet ORDEAL_.*'",
        "process": "ps -e -o stat= -o pid= -o comm= | awk '!/^Z| (sshd.*|ps|awk|sed|sh)$/ {print $2, $3}'",
        "mount": "cat /proc/1/mountinfo",
        "file": "find /var/tmp /tmp /run ! -path '/run/sudo*' ! -path '*/alternatives*' ! -name xtables.lock",
    }
    lines = on(host, "; ".join(f"{script} | sed 's/^/{host} {kind} /'" for kind, script in scripts.items()))
    return set(lines.splitlines())


def wait_for(condition, what, limit=60):
    """Returns the seconds that it took."""
    began = time.monotonic()
    while not condition():
        if time.monotonic() > began + limit:
            raise AssertionError(f"{what} did not happen within {limit} s")
        time.sleep(0.2)
    return time.monotonic() - began


def descendants(pid):
    children = subprocess.run(["pgrep", "-P", str(pid)], capture_output=True, text=True).stdout.split()
    return [int(child) for child in children] + [more for child in children for more in descendants(child)]


def name_of(pid):
    return pathlib.Path(f"/proc/{pid}/comm").read_text().strip()


def figure(text):
    print(f"\n  {text}", file=sys.stderr)


class Bystander(threading.Thread):
    """An administrator's own session. It echoes lines all the time, and notes the slowest one."""

    def __init__(self, host):
        super().__init__(daemon=True)
        self.ssh = subprocess.Popen(["ssh", "-F", CONFIG, host, "cat"], stdin=subprocess.PIPE,
                                    stdout=subprocess.PIPE, bufsize=0)
        self.slowest = 0.0
        self.broke = False
        self.over = threading.Event()
        self.echo()
        self.start()

    def echo(self):
        self.ssh.stdin.write(b"x" * 2000 + b"\n")  # large enough for the shape large-packets
        while not (part := self.ssh.stdout.read(4096)).endswith(b"\n"):
            if not part:
                raise BrokenPipeError

    def run(self):
        while not self.over.wait(0.05):
            began = time.monotonic()
            try:
                self.echo()
            except BrokenPipeError:
                self.broke = True
                return
            self.slowest = max(self.slowest, time.monotonic() - began)

    def leave(self):
        self.over.set()
        self.join()
        self.ssh.communicate()


class Case(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        for host in HOSTS:
            if "THEIRS" not in on(host, RULES):
                on(host, "iptables -N THEIRS; iptables -A THEIRS -s 10.119.9.9 -j DROP;"
                         "iptables -A INPUT -j THEIRS; mkdir /var/tmp/ordeal-notes")
        cls.before = cls.states()

    def setUp(self):
        folder = tempfile.TemporaryDirectory(dir=LAB)
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.addCleanup(self.assert_as_before)
        for known in ["-A INPUT -j THEIRS", "process 1 bash", "tmpfs var-tmp", "/var/tmp/ordeal-notes"]:
            self.assertEqual(sum(known in line for line in self.before), len(HOSTS), known)

    @staticmethod
    def states():
        return set().union(*map(state_of, HOSTS))

    def assert_as_before(self):
        try:
            wait_for(lambda: self.states() == self.before, "the cleanup", CLEAN_WITHIN)
        except AssertionError:
            self.assertEqual(self.states(), self.before)
            raise

    def plan(self, seconds, events, expect="operations: 20"):
        path = self.folder / "plan.yaml"
        path.write_text(f"version: 1\nname: lab\ntime_limit: {seconds}s\nload: {{concurrency: 6, rate: 60}}\n"
                        f"expect: {{{expect}}}\nfaults: {{events: [{', '.join(events)}]}}\n")
        return ["--plan", str(path)]

    def start(self, *flags, hosts="db1,db2,db3", config=CONFIG, stdin=subprocess.DEVNULL, env=None):
        # The store's path has a colon, and is too long for a socket.
        self.store = self.folder / ("store:" + "x" * 100)
        output = tempfile.TemporaryFile("w+", dir=self.folder)
        self.addCleanup(output.close)
        run = subprocess.Popen([ORDEAL, "run", "--env", "ssh", "--ssh-config", config,
                                *(["--hosts", hosts] if hosts else []),
                                "--store", self.store, "--seed", "1", "--verbose", *flags],
                               stdin=stdin, stdout=output, stderr=output, env=env)
        run.output = output
        self.addCleanup(run.wait)
        self.addCleanup(run.kill)
        return run

    def finish(self, run, code, *expected):
        run.wait(300)
        run.output.seek(0)
        text = run.output.read()
        if os.environ.get("VERBOSE"):
            print(text)
        self.assertEqual(run.returncode, code, text)
        for part in expected:
            self.assertIn(part, text)
        return text

    def clean(self):
        command = [ORDEAL, "doctor", "--clean", "--ssh-config", CONFIG, "--hosts", ",".join(HOSTS)]
        return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def change(self, host, script, undo):
        self.addCleanup(on, host, undo)
        self.assertEqual(on(host, f"set -e; {script}; echo changed"), "changed\n")

    def add_native_rule(self, host, table="ip filter"):
        """iptables cannot read the table afterwards."""
        self.change(host, f"nft 'add table {table}; add chain {table} NATIVE;"
                          f"add rule {table} NATIVE ct state established accept'",
                    f"nft 'flush chain {table} NATIVE; delete chain {table} NATIVE'")

    def cover(self, host, program, script):
        """Replaces a program on one machine, whose /etc is its own."""
        link = f"/etc/alternatives/{program}"
        self.change(host, f"mv {link} {link}.real; echo {shlex.quote(script)} > {link}; chmod 755 {link}",
                    f"mv {link}.real {link}")

    def remove_xt_time(self, host):
        self.cover(host, "iptables-restore", WITHOUT_XT_TIME)

    def hide(self, host, program):
        self.change(host, f"mount --bind /dev/null /usr/sbin/{program}", f"umount /usr/sbin/{program}")

    def stored(self, name):
        return sorted(self.store.glob(f"*/2*/{name}"))[-1].read_text()

    def verified(self):
        """The faults that a probe saw, as operations of the history. Ordeal's own restarts are left out."""
        history = [json.loads(line) for line in self.stored("history.jsonl").splitlines()]
        return [op for op in history if op.get("process") == "nemesis" and op["type"] == "ok"
                and (op["f"].startswith("start") or op["f"] in ("kill", "pause"))
                and "restart" not in op["value"]]

    def start_lasting_faults(self, seconds=25):
        events = [fault.replace("LENGTH", str(seconds)) for fault in LASTING_FAULTS]
        run = self.start(*self.plan(seconds + 1, events))
        signs = [("db1", RULES, "ORDEAL_IN"), ("db2", RULES, "REJECT"), ("db3", "ps -e -o stat=", "T")]
        wait_for(lambda: run.poll() is not None or all(sign in on(host, how) for host, how, sign in signs),
                 "the faults")
        if run.poll() is not None:
            self.fail(self.finish(run, run.returncode))
        return run

    def run_beside_bystanders(self, seconds, events):
        bystanders = [Bystander(host) for host in HOSTS]
        try:
            self.finish(self.start(*self.plan(seconds, events)), 0)
        finally:
            for bystander in bystanders:
                bystander.leave()
        slowest = max(bystander.slowest for bystander in bystanders)
        figure(f"{len(self.verified())} faults; the slowest echo of another SSH session took {slowest:.3f} s")
        self.assertEqual(len(self.verified()), len(events))
        self.assertFalse(any(bystander.broke for bystander in bystanders))
        # Each fault lasts 4 s, and would hold up a session for all of that.
        self.assertLess(slowest, 3)

    def assert_clean_after(self, what):
        began = time.monotonic()
        self.assert_as_before()
        figure(f"the machines were as before {time.monotonic() - began:.1f} s after {what}")


class Short(Case):
    def test_a_partition_spares_ssh_through_a_jump_host(self):
        self.run_beside_bystanders(5, [PARTITION])
        self.assertIn("listens on 127.0.0.1:", self.stored("nodes/agent-2.log"))
        self.assertIn("replica", self.stored("nodes/node-3.log"))
        self.assertIn("--hosts", self.stored("run.json"))

    def test_a_second_run_is_refused_and_a_killed_controller_leaves_nothing(self):
        run = self.start_lasting_faults(200)
        self.finish(self.start("--dry-run"), 255, "db1 is in use by another run")
        self.assertIn("is in use by another run", self.clean().stdout)
        resets = [rule for rule in on("db2", RULES).splitlines() if rule.startswith("-A ORDEAL_REQUESTS")]
        self.assertTrue(all("ordeal::ssh" in rule for rule in resets[:6]), resets)
        self.assertEqual({re.search(r"--dport (\d+)", rule)[1] for rule in resets if "REJECT" in rule},
                         {"8000", "8001"})
        self.assertIn("ORDEAL_IN", on("db1", RULES))
        for pid in [run.pid] + [pid for pid in descendants(run.pid) if name_of(pid) == "ordeal"]:
            with contextlib.suppress(ProcessLookupError):  # It has died with its parent.
                os.kill(pid, signal.SIGKILL)
        self.assert_clean_after("kill -9 of the controller")

    def test_machines_that_must_not_be_used_are_refused(self):
        self.finish(self.start(hosts="stranger"), 254, "cannot log in to stranger", "Host key verification")
        self.finish(self.start(hosts="guest"), 255, "guest does not let this user become root")
        on("db1", "mkdir -p /etc/ordeal; touch /etc/ordeal/forbidden")
        try:
            self.finish(self.start(hosts="db1"), 255, "db1 has the file /etc/ordeal/forbidden")
        finally:
            on("db1", "rm -r /etc/ordeal")
        self.finish(self.start(hosts="db1,db1-again"), 254, "db1 and db1-again have the same boot ID")
        self.finish(self.start(hosts="db1=10.119.0.254"), 254, "belongs to the controller's machine")
        self.assertFalse(self.store.exists())

    def test_a_run_takes_the_users_hosts_file_configuration_and_firewalls_as_they_are(self):
        (self.folder / "hosts").write_bytes(b"\xef\xbb\xbf# the lab\r\ndb1\r\n\r\n db2 # n2\r\ndb3\r\n")
        (self.folder / "config").write_text(f"Include {CONFIG}\n{AWKWARD_CONFIG}")
        self.remove_xt_time("db1")
        self.add_native_rule("db3")
        before = [on(host, NFT_RULES) for host in HOSTS]
        plan = self.plan(2, ["{at: 100ms, for: 1500ms, fault: partition, shape: isolate-one, target: n3}"],
                         "operations: 1")
        run = self.start("--hosts-file", self.folder / "hosts", *plan, hosts=None,
                         config=self.folder / "config")
        self.finish(run, 0)
        self.assertEqual(len(self.verified()), 1)
        self.assertIn("--hosts db1,db2,db3", self.stored("report.html"))
        self.assertEqual([on(host, NFT_RULES) for host in HOSTS], before)

    def test_doctor_finds_chains_that_iptables_cannot_see_or_says_that_it_could_not_look(self):
        on("db3", "iptables -N ORDEAL_TRY; iptables -I INPUT -j ORDEAL_TRY")
        on("db3", "nft add table inet ORDEAL_IN_ipv4")
        for host in ["db1", "db3"]:
            self.add_native_rule(host)
        self.hide("db1", "nft")
        cleaned = self.clean()
        self.assertEqual(cleaned.returncode, 255, cleaned.stdout)
        for part in ["db1: could not look",
                     "removed the chain ORDEAL_TRY of the nftables table ip filter on db3",
                     "removed the nftables table inet ORDEAL_IN_ipv4 on db3"]:
            self.assertIn(part, cleaned.stdout)
        self.assertNotIn("ORDEAL", on("db3", NFT_RULES))

    def test_an_old_ssh_and_a_machine_without_expiring_rules_lose_only_partitions(self):
        (self.folder / "ssh").write_text(OLD_SSH)
        (self.folder / "ssh").chmod(0o755)
        self.remove_xt_time("db1")
        self.hide("db1", "nft")
        run = self.start("--dry-run", *self.plan(5, [PARTITION]), hosts=" db1,\n db3\n",
                         env={**os.environ, "PATH": f"{self.folder}:{os.environ['PATH']}"})
        self.finish(run, 254, "fault kill       yes", "fault packets    yes", "fault partition  no: on db1",
                    "needed: the package nftables")

    def test_wrong_hosts_are_told_from_machines_that_are_down(self):
        (self.folder / "config").write_text("ProxyCommand false\n")
        self.finish(self.start(hosts="db1, db2", config=self.folder / "config"), 255, "cannot log in to db1")
        many = " ".join(f"db{number}" for number in range(26))
        self.finish(self.start(hosts=many, config=self.folder / "config"), 254, "at most 25 nodes")
        self.finish(self.start("--hosts-file", self.folder / "missing", hosts=None), 254, "missing")


class Long(Case):
    def test_closed_links_are_named_before_the_load(self):
        for host, rule in [("db3", "INPUT -p udp -s 10.119.0.1 -j DROP"), ("db2", "OUTPUT -p udp -j DROP")]:
            self.change(host, f"iptables -I {rule}", f"iptables -D {rule}")
        before = [on(host, NFT_RULES) for host in HOSTS]
        text = self.finish(self.start(), 254, "Open UDP port 61701")
        self.assertEqual(re.findall(r"from (.*) to (\w+) at", text), [("db2", "db1"), ("db1, db2", "db3")])
        self.assertEqual([on(host, NFT_RULES) for host in HOSTS], before)

    def test_kills_need_no_firewall(self):
        self.remove_xt_time("db1")
        self.add_native_rule("db3")
        for host in ["db1", "db3"]:
            self.hide(host, "nft")
        self.finish(self.start(*self.plan(6, ["{at: 1s, for: 1s, fault: kill, target: n1}",
                                              "{at: 3s, for: 1s, fault: kill, target: n3}"])), 0)
        self.assertEqual(len(self.verified()), 2)

    def test_a_partition_needs_no_iptables(self):
        self.hide("db1", "xtables-nft-multi")
        self.finish(self.start(*self.plan(5, [PARTITION])), 0, "fault packets    no: on db1")
        self.assertEqual(len(self.verified()), 1)

    def test_a_firewall_that_fails_its_trial_stops_the_run_and_keeps_nothing(self):
        self.cover("db3", "iptables-save", '#!/bin/sh\niptables-nft-save "$@" | grep -v ORDEAL_TRY\n')
        self.finish(self.start(), 255, "cannot write the rules that protect SSH")
        self.assertNotIn("ORDEAL", on("db3", NFT_RULES))

    def test_a_native_mangle_table_rules_out_only_packet_faults(self):
        self.addCleanup(on, "db3", "nft delete table ip mangle")
        self.add_native_rule("db3", "ip mangle")
        self.finish(self.start("--dry-run", *self.plan(5, [PARTITION])), 0, "fault packets    no: on db3")

    def test_nftables_carries_each_cut_and_spares_ssh(self):
        for host in HOSTS:
            self.remove_xt_time(host)
        faults = ["partition, shape: one-way, target: n1", "packets, shape: delay, target: n1",
                  "partition, shape: isolate-one, target: n2, reject: true"]
        faults += [f"partition, target: all, {how}" for how in
                   ["to: clients", "to: 0.0.0.0/0", "to: 10.119.0.0/24, reject: true"]]
        events = [f"{{at: {1 + 7 * i}s, for: 4s, fault: {fault}}}" for i, fault in enumerate(faults)]
        self.run_beside_bystanders(2 + 7 * len(events), events)

    def test_nftables_renews_a_partition_over_ipv6(self):
        if "fd77::1" not in on("db1", "ip address"):
            self.skipTest("this kernel has no IPv6")
        self.remove_xt_time("db1")
        run = self.start(*self.plan(22, [PARTITION.replace("4s", "20s")]),
                         hosts="db1=fd77::1,db2=fd77::2,db3=fd77::3")
        wait_for(lambda: run.poll() is not None or "drop comment" in on("db1", NFT_RULES), "the partition")
        # Each knock takes 1 s while it is dropped, and a lease lasts 10 s.
        knock = "timeout 1 bash -c 'echo > /dev/tcp/fd77::1/9' 2>&1"
        self.assertEqual(on("db2", f"for i in $(seq 13); do {knock}; done"), "")
        self.finish(run, 0)
        self.assertEqual(len(self.verified()), 1)

    def test_a_partition_of_nftables_expires_without_its_keeper(self):
        self.remove_xt_time("db1")
        run = self.start(*self.plan(26, [PARTITION.replace("4s", "25s")]))
        wait_for(lambda: run.poll() is not None or "drop comment" in on("db1", NFT_RULES), "the partition")
        on("db1", "kill -9 $(pgrep --oldest --exact ordeal-keeper)")
        knock = "timeout 1 bash -c 'echo > /dev/tcp/10.119.0.1/9' 2>&1"
        self.assertEqual(on("db2", knock), "")
        wait_for(lambda: "refused" in on("db2", knock), "the end of the partition")
        self.assert_vacuous(run)
        self.assertIn("removed the nftables table inet ORDEAL_IN_ipv4 on db1", self.clean().stdout)

    def test_the_default_plan_is_valid(self):
        self.finish(self.start("--nodes", "3"), 0)
        figure(f"default plan: valid with {len(self.verified())} faults")

    def test_etcd_is_valid(self):
        if not on("db1", "command -v etcd"):
            self.skipTest("etcd is not installed")
        self.finish(self.start("--system", "etcd"), 0)
        figure(f"etcd: valid with {len(self.verified())} faults")

    def test_a_member_of_etcd_leaves_and_joins_again(self):
        if not on("db1", "command -v etcd"):
            self.skipTest("etcd is not installed")
        system = shutil.copytree(pathlib.Path(__file__).resolve().parents[2] / "systems/etcd",
                                 self.folder / "etcd")
        description = system / "system.yaml"
        description.write_text(description.read_text().replace("\nmembers:\n", "\nmembers:\n  min: 2\n"))
        change = "{{round: {}, at: 0s, for: 1s, fault: members, shape: {}, target: n1}}"
        plan = self.plan(120, [change.format(1, "remove"), change.format(2, "add")])
        self.finish(self.start("--system", system, "--nodes", "3", *plan), 0)
        self.assertEqual(len(self.verified()), 2)

    def test_etcd_survives_faults_inside_its_writes(self):
        if not on("db1", "command -v etcd"):
            self.skipTest("etcd is not installed")
        at_sync = "when: file-call, call: sync, file: '*.wal', for: 1s, target: that-node"
        plan = self.plan(14, [f"{{{at_sync}, at: 1s, fault: kill}}",
                              f"{{{at_sync}, at: 7s, fault: power, shape: torn}}"])
        said = self.finish(self.start("--system", "etcd", *plan), 0, "at sync etcd/member/wal/#-#.wal")
        self.assertRegex(said, r"power torn n\d: emulated .*\.wal kept \d+ of [1-9]\d* changed sectors")
        self.assertEqual(len(self.verified()), 2)

    def test_a_planted_bug_is_invalid(self):
        self.finish(self.start("--plan", "plants/R5"), 1, "stale read")

    def test_no_network_fault_stalls_another_session(self):
        shapes = {"partition": "isolate-one halves bridge one-way",
                  "packets": "delay loss duplicate reorder throttle clog corrupt",
                  "gray": "slow-peers one-way-loss large-packets flaky-requests"}
        faults = [f"{kind}, shape: {shape}, target: n1" for kind in shapes for shape in shapes[kind].split()]
        faults += ["partition, shape: random", "power, target: n1"]
        faults += [f"partition, target: all, {how}" for how in
                   ["to: clients", "to: 0.0.0.0/0", "to: 10.119.0.0/24, reject: true"]]
        events = [f"{{at: {1 + 7 * i}s, for: 4s, fault: {fault}}}" for i, fault in enumerate(faults)]
        self.run_beside_bystanders(2 + 7 * len(events), events)

    def test_a_partition_works_over_ipv6(self):
        if "fd77::1" not in on("db1", "ip address"):
            self.skipTest("this kernel has no IPv6")
        plan = self.plan(12, [PARTITION, "{at: 8s, for: 2s, fault: partition, target: all, to: clients}"])
        self.finish(self.start(*plan, hosts="db1=fd77::1,db2=fd77::2,db3=fd77:0::3"), 0)
        self.assertEqual(len(self.verified()), 2)

    def test_a_delay_is_measured_between_clocks_that_are_hours_apart(self):
        self.finish(self.start(*self.plan(8, ["{at: 1s, for: 4s, fault: packets, shape: delay, target: n1, "
                                              "delay: 50ms, jitter: 1us}"])), 0)
        measured = int(re.search(r'"late-us": (\d+)', json.dumps(self.verified()))[1]) / 1000
        figure(f"a delay of 50 ms was measured as {measured:.1f} ms")
        self.assertAlmostEqual(measured, 50, delta=10)

    def test_a_clock_fault_leaves_the_real_clock_alone(self):
        began = time.time() - time.monotonic()
        jump = "{at: 500ms, for: 6s, fault: clock, shape: jump-forward, target: all}"
        run = self.start(*self.plan(8, [jump]))
        errors = []
        rights = set()
        while run.poll() is None:
            early = began + time.monotonic()
            date = float(on("db1", "date +%s.%N"))
            errors.append(max(early - date, date - began - time.monotonic(), 0))
            rights.update(on("db1", "pgrep -f '^/var/tmp/.*ordeal-(node|agent) --(supervised|node)' |"
                                    "xargs -I{} grep -E '^Cap(Bnd|Prm)' /proc/{}/status | cut -f2").split())
            time.sleep(0.3)
        self.finish(run, 0)
        figure(f"`date` on db1 was off by at most {max(errors):.3f} s in {len(errors)} readings")
        self.assertEqual(len(self.verified()), 1)
        self.assertLess(max(errors), 0.1)
        # CAP_SYS_BOOT and CAP_SYS_TIME
        self.assertEqual({int(bits, 16) & (1 << 22 | 1 << 25) for bits in rights}, {0})

    def assert_vacuous(self, run):
        self.finish(run, 2, "the SSH session to db")
        self.assertEqual(json.loads(self.stored("verdict.json"))["verdict"], "vacuous")

    def test_a_killed_ssh_leaves_nothing_and_makes_the_run_vacuous(self):
        run = self.start_lasting_faults()
        for pid in [pid for pid in descendants(run.pid) if name_of(pid) == "ssh"]:
            # Ordeal ends the other sessions when it loses one.
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        self.assert_clean_after("kill -9 of ssh")
        self.assert_vacuous(run)

    def set_links(self, state):
        for host in HOSTS:
            subprocess.run(["ip", "link", "set", host, state], check=True)
        # An address lookup that began while the link was down may still fail the next connection.
        for host in HOSTS if state == "up" else []:
            wait_for(lambda: subprocess.run(["ssh", "-F", CONFIG, host, "true"]).returncode == 0, "a login")

    def test_a_dead_link_leaves_nothing(self):
        run = self.start_lasting_faults()
        self.addCleanup(self.set_links, "up")
        self.set_links("down")
        self.assert_clean_after("the links went down")
        self.assert_vacuous(run)

    def test_an_outage_that_a_dead_link_causes_is_not_the_systems(self):
        run = self.start(*self.plan(20, [], "operations: 20, recovery: 4s"))
        wait_for(lambda: any(file.stat().st_size > 20000 for file in self.store.glob("*/2*/history.jsonl")),
                 "the load")
        self.addCleanup(self.set_links, "up")
        self.set_links("down")
        self.assert_vacuous(run)

    def test_doctor_removes_what_a_killed_keeper_has_left(self):
        run = self.start_lasting_faults()
        # The older of the two. The other is the first process of its namespace.
        for host in HOSTS:
            on(host, "kill -9 $(pgrep --oldest --exact ordeal-keeper)")
        # A connection to the SSH port would prove nothing, so this one goes to a closed port.
        knock = "timeout 1 bash -c 'echo > /dev/tcp/10.119.0.1/9' 2>&1"
        self.assertEqual(on("db2", knock), "")
        seconds = wait_for(lambda: "refused" in on("db2", knock), "the end of the partition", 15)
        figure(f"the partition expired {seconds + 1:.1f} s after kill -9 of the keeper")
        self.assertEqual([line for line in self.states() - self.before if " process " in line], [])
        cleaned = self.clean()
        self.assertEqual(cleaned.returncode, 0, cleaned.stdout)
        self.assertIn("removed the iptables chain ORDEAL_IN on db1", cleaned.stdout)
        self.assertRegex(cleaned.stdout, "removed /var/tmp/ordeal-[0-9a-f]{8} on db3")
        self.assert_as_before()
        self.assertIn("nothing was left", self.clean().stdout)
        self.assert_vacuous(run)

    def starter(self, old, new):
        """Flags for a copy of the system `starter`, with one change in its system.yaml."""
        system = self.folder / "system"
        subprocess.run([ORDEAL, "init", system], check=True, stdout=subprocess.DEVNULL)
        file = system / "system.yaml"
        file.write_text(file.read_text().replace(old, new))
        server = system / "server.py"
        server.write_text(READS_CLOCK + server.read_text())
        return ["--system", system, "--workload", "register"]

    def test_a_system_runs_from_its_copied_folder_as_its_own_user(self):
        run = self.start(*self.starter("\nnode:\n", "\nnode:\n  user: guest\n"),
                         *self.plan(8, ["{at: 1s, for: 2s, fault: kill, target: n1}",
                                        "{at: 4s, for: 3s, fault: clock, shape: jump-forward, target: all}"]))
        wait_for(lambda: run.poll() is not None or on("db3", "pgrep -u guest -f server.py"), "the start")
        self.assertEqual(on("db3", "stat -c '%a %u %g' /var/tmp/ordeal-????????"), "710 0 61002\n")
        self.finish(run, 0)

    def test_a_missing_database_is_named(self):
        self.finish(self.start(*self.starter("server: [python3", "server: [no-such-database")), 254,
                    "cannot run no-such-database")

    def test_an_interrupt_ends_the_run_in_good_order(self):
        run = self.start_lasting_faults(200)
        run.send_signal(signal.SIGINT)
        self.assertNotIn("SSH session", self.finish(run, 2, "final heal verified"))

    def test_a_dry_run_and_a_no_start_nothing(self):
        self.finish(self.start("--dry-run"), 0, "n2 is db2 at 10.119.0.2, with SSH on port 2222",
                    "fault partition  yes")
        self.finish(self.start("--nodes", "5"), 254, "--nodes is 5, but --hosts has 3")
        terminal, its_end = pty.openpty()
        os.write(terminal, b"n\n")
        self.finish(self.start(stdin=its_end), 254, "not confirmed")
        self.assertIn(b"as root on 3 machines", os.read(terminal, 4096))
        os.close(terminal)
        os.close(its_end)
        self.assertFalse(self.store.exists())


if __name__ == "__main__":
    test_main.main()
