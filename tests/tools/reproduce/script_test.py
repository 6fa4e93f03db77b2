"""The script of an export does its faults for real, and says truly whether the bug showed."""
import json
import os
import shutil
import subprocess
from pathlib import Path

import test_main
from commands_test import Toy

# It never syncs, and it acknowledges a write that has failed.
SERVER = """
import json, socketserver, sys
class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        op = json.loads(self.rfile.readline())
        try:
            with open("log", "a") as log:
                log.write(f"\\n{op['key']} {op['value']} {'.' * 2000}" * (op["f"] == "add"))
        except OSError:
            pass
        rows = [row for row in map(str.split, open("log")) if len(row) == 3 and row[0] == op.get("key")]
        answer = {"value": [row[1] for row in rows]} if op["f"] == "read" else {}
        self.wfile.write(json.dumps({"type": "ok", **answer}).encode())
socketserver.TCPServer.allow_reuse_address = True
socketserver.TCPServer(("", 7070), Handler).serve_forever()
"""
CLIENT = """
import json, socket, sys
for op in map(json.loads, sys.stdin):
    try:
        with socket.create_connection((op["nodes"]["n1"], 7070), op["timeout_ms"] / 1000) as link:
            link.sendall(json.dumps({"key": None, "value": None, **op}).encode() + b"\\n")
            answer = json.load(link.makefile())
    except (OSError, ValueError) as error:
        answer = {"type": "info", "error": str(error)}
    print(json.dumps({"id": op["id"], **answer}), flush=True)
"""
POWER = {"at": "1s", "for": "300ms", "fault": "power", "target": "n1"}


class Script(Toy):
    def setUp(self):
        if os.geteuid() != 0:
            self.skipTest("loop devices need root")
        super().setUp()

    def run_store(self, *events, seconds=3, nodes=1):
        system = {"version": 1, "name": "toy", "nodes": nodes, "independent_nodes": True,
                  "workloads": ["set"], "client": ["/usr/bin/python3", "-S", "client.py"],
                  "node": {"processes": {"store": ["/usr/bin/python3", "-S", "{{folder}}/server.py"]}},
                  "faults": {"flag": {"inject": "touch /tmp/flag", "verify": "test -e /tmp/flag",
                                      "heal": "rm -f /tmp/flag"}},
                  "plan": {"time_limit": f"{seconds}s", "load": {"concurrency": 2, "rate": 20},
                           "expect": {"recovery": "3s", "operations": 3}, "faults": {"events": events}}}
        files = {"server.py": SERVER, "client.py": CLIENT, "system.yaml": json.dumps(system)}
        for name, text in files.items():
            (self.top / "toy" / name).write_text(text)
        self.ordeal(1, "run", "--system", "toy")

    def verify(self, expected=0):
        self.assertIn("runs the programs", self.ordeal(expected, "export", "store/latest", "--verify"))
        self.assertEqual(list(self.top.glob("toy-bug/.*")), [])
        return (self.top / "toy-bug/issue.md").read_text().split("\n\n")[:2]

    def run_changed(self, file, old, new):
        path = self.top / "toy-bug" / file
        path.write_text(path.read_text().replace(old, new))
        done = subprocess.run(["bash", self.top / "toy-bug/reproduce.sh"], text=True, capture_output=True,
                              env={**os.environ, "TMPDIR": str(self.top)})
        return done.returncode, done.stdout.splitlines()[-1]

    def run_functions(self, lines, work="small disk"):
        """Its folder is on a small file system of the test's own."""
        shutil.copytree(Path(__file__).parents[3] / "tools/reproduce/script", self.top / "script")
        for name in "system", "small disk":
            (self.top / name).mkdir()
        (self.top / "try.sh").write_text(f"source script/cluster.sh\ncreate_nodes n1\n{lines}\ntrap - EXIT")
        outer = "mount -t tmpfs -o size=4m none 'small disk' && bash try.sh"
        return subprocess.run(["unshare", "--mount", "sh", "-c", outer], cwd=self.top, text=True,
                              env={**os.environ, "TMPDIR": str(self.top / work), "LC_ALL": "C"},
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout

    def test_a_node_of_an_image_writes_only_to_its_own_file_systems(self):
        said = self.run_functions(f"protect_files\ninside n1 touch data/n1/a {self.top}/{{,'small disk'}}/b")
        self.assertEqual(said.count("/b': Read-only"), 2, said)
        self.assertNotIn("data/n1/a'", said)

    def test_shared_memory_ends_with_the_script(self):
        ipc, device = self.run_functions("readlink /proc/self/ns/ipc; stat -c %d /dev/shm").split()[-2:]
        self.assertNotEqual(ipc, os.readlink("/proc/self/ns/ipc"))
        self.assertNotEqual(int(device), os.stat("/dev/shm").st_dev)

    def test_only_the_disk_of_a_node_is_filled(self):
        self.assertIn("n1 has no disk of its own", self.run_functions("fill_disk n1 || true"))

    def test_it_stops_without_a_folder(self):
        self.assertIn("cannot create its folder", self.run_functions("", work="absent"))

    def test_a_power_loss_drops_what_a_kill_keeps(self):
        self.run_store(POWER)
        title, result = self.verify()
        self.assertEqual(title, "# toy: lost write after power loss")
        self.assertRegex(result, r"^> \*\*The script showed the bug.*Without the faults, it did not")
        self.assertEqual(self.run_changed("reproduce.sh", "cut_power", "kill_nodes"),
                         (0, "RESULT: the bug did not show."))
        self.assertEqual(self.run_changed("system/server.py", "import json", "import absent")[0], 125)

    def test_a_full_disk_refuses_writes(self):
        self.run_store({**POWER, "for": "2s", "fault": "disk", "shape": "full"}, seconds=5)
        self.assertEqual(self.verify()[0], "# toy: lost write after disk full")

    def test_a_bug_that_needs_no_fault_is_not_confirmed(self):
        self.run_store(POWER)
        # The export reads the exact copy, because the published one lacks the system's credentials.
        (self.top / "store/latest/.private/system/server.py").write_text(SERVER.replace('"a")', '"w")'))
        self.assertIn("It also did without the faults", self.verify(2)[1])

    def test_it_plays_other_faults_and_names_the_one_that_it_cannot(self):
        faults = [{"fault": kind} for kind in ("pause", "shutdown", "cpu", "flag")]
        faults += [{"fault": "packets", "shape": shape} for shape in ("loss", "clog", "throttle")]
        faults += [{"fault": "partition", "shape": "isolate-one", "reject": True},
                   {"fault": "disk", "shape": "read-error"},
                   {"fault": "clock", "shape": "jump-forward"}, POWER]
        self.run_store(*({**POWER, **fault, "at": f"{1 + 2 * i}s"} for i, fault in enumerate(faults)),
                       seconds=2 * len(faults) + 2, nodes=2)
        self.assertIn("It cannot inject the fault clock jump-forward.", self.verify()[1])


if __name__ == "__main__":
    test_main.main()
