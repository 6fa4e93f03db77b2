"""The script of an export does its faults for real, and says truly whether the bug showed."""
import json
import os
import subprocess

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
        (self.top / "store/latest/system/server.py").write_text(SERVER.replace('"a")', '"w")'))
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
