"""Real nodes on loopback lose their data, are backed up, and are continued.

The environment variable ORDEAL_NODE is the path of the program under test.
"""
import http.client
import json
import os
import pathlib
import shutil
import socket
import subprocess
import tempfile
import threading
import time
import unittest

import test_main

PATIENCE_SECONDS = 60
ELECTIONS = ("--election-timeout", "300ms", "--heartbeat", "50ms")


def free_ports(count):
    held = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [each.getsockname()[1] for each in held]
    for each in held:
        each.close()
    return ports


class Nodes(unittest.TestCase):
    """Three nodes, of which none runs yet."""
    protocol = ""
    flags = ()
    peers = (1, 2, 3)

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder, self.ports, self.running = pathlib.Path(folder.name), free_ports(6), {}
        self.addCleanup(lambda: self.kill(*self.running))

    def command(self, n, *more):
        words = [os.environ["ORDEAL_NODE"], "--id", f"n{n}", "--cluster", "test", "--data", str(self.data(n)),
                 "--protocol", self.protocol, "--listen", self.address(n),
                 "--peer-listen", self.address(n + 3)]
        for peer in self.peers:
            words += ["--peer", f"n{peer}={self.address(peer + 3)}/{self.address(peer)}"]
        return [*words, *self.flags, *more]

    def address(self, n):
        return f"127.0.0.1:{self.ports[n - 1]}"

    def data(self, n):
        return self.folder / f"n{n}"

    def start(self, *nodes):
        for n in nodes:
            with open(self.folder / f"n{n}.log", "a", encoding="utf-8") as log:
                self.running[n] = subprocess.Popen(self.command(n), stderr=log)

    def kill(self, *nodes):
        for n in nodes:
            self.running[n].kill()
            self.running.pop(n).wait()

    def wipe(self, *nodes):
        self.kill(*nodes)
        for n in nodes:
            shutil.rmtree(self.data(n))

    def damage(self, n, pattern):
        """Overwrites the middle of the largest such file."""
        path = max(self.data(n).glob(pattern), key=lambda each: each.stat().st_size)
        content = path.read_bytes()
        middle = len(content.rstrip(b"\0")) // 2
        path.write_bytes(content[:middle] + b"damage" * 4 + content[middle + 24:])

    def run_command(self, n, *words, code=0):
        result = subprocess.run(self.command(n, *words), capture_output=True, text=True,
                                timeout=PATIENCE_SECONDS)
        self.assertEqual(result.returncode, code, result.stderr)
        return result.stdout + result.stderr

    def ask(self, n, method, path, body=None):
        link = http.client.HTTPConnection(self.address(n), timeout=PATIENCE_SECONDS)
        try:
            link.request(method, path, json.dumps(body) if isinstance(body, dict) else body)
            answer = link.getresponse()
            return answer.status, answer.read().decode()
        except (OSError, http.client.HTTPException):
            return 0, "{}"
        finally:
            link.close()

    def status(self, n):
        return json.loads(self.ask(n, "GET", "/v1/status")[1])

    def until(self, condition):
        deadline = time.monotonic() + PATIENCE_SECONDS
        while not (result := condition()):
            if time.monotonic() > deadline:
                self.fail("".join(log.read_text() for log in sorted(self.folder.glob("n?.log"))))
            time.sleep(0.02)
        return result

    def served(self, n, method, path, body=None):
        def attempt():
            status, text = self.ask(n, method, path, body)
            return status == 200 and json.loads(text)
        return self.until(attempt)

    def put(self, n, key, value="v"):
        return self.served(n, "PUT", f"/v1/kv/{key}", value)

    def get(self, n, key):
        return self.served(n, "GET", f"/v1/kv/{key}")["results"][0]["value"]

    def fill(self, keys=20):
        """Starts all nodes, and returns when each has stored the keys."""
        self.start(1, 2, 3)
        for key in range(keys):
            self.put(1, key, "v" * 1000)
        self.until(lambda: len({(it.get("applied"), it.get("digest"))
                                for it in map(self.status, (1, 2, 3))}) == 1)

    def await_repair(self, n):
        self.until(lambda: "recovered" in self.status(n).get("events", {}))
        self.assertEqual(self.ask(n, "GET", "/healthz")[0], 200)
        self.assertTrue((self.data(n) / "damaged.old/CURRENT").exists())


class LogProtocol:
    """What Raft and Multi-Paxos do alike."""
    flags = ELECTIONS

    def test_a_node_with_a_damaged_log_repairs_itself(self):
        self.fill()
        self.kill(2, 3)
        self.damage(2, "*.log")
        (self.data(2) / "notes.txt").write_text("not the node's")
        self.start(2)
        self.until(lambda: self.status(2).get("recovering"))
        self.assertEqual(self.ask(2, "GET", "/healthz"), (503, '{"ok":false,"reason":"recovering"}'))
        self.assertIn("\nordeal_recovering 1", self.ask(2, "GET", "/metrics")[1])
        self.start(3)
        self.await_repair(2)
        self.kill(1)
        self.assertEqual(self.get(2, 19), "v" * 1000)
        self.assertTrue((self.data(2) / "notes.txt").exists())

    def test_two_emptied_nodes_serve_nothing_until_the_third_is_continued(self):
        self.fill(1)
        self.kill(3)
        self.put(1, "later")
        self.wipe(1, 2)
        self.start(1, 2)
        self.until(lambda: "from n3. " in self.status(1).get("advice", ""))
        self.assertEqual(self.ask(1, "PUT", "/v1/kv/x", "1")[0], 503)
        self.start(3)
        self.until(lambda: "pre-candidate" == self.status(3).get("role"))
        for n in 1, 2, 3:
            self.until(lambda: "`ordeal-node continue` on it" in self.status(n)["advice"])
            self.assertEqual(self.ask(n, "GET", "/v1/kv/0")[0], 503)
        self.kill(1, 3)
        self.assertIn("has no data to continue from", self.run_command(1, "continue", code=254))
        self.assertIn("has no data to continue from", self.run_command(1, "continue", "mistyped", code=254))
        self.assertIn("Later writes may be lost", self.run_command(3, "continue"))
        self.start(3)
        self.assertEqual((self.get(3, 0), self.get(3, "later")), ("v" * 1000, None))

    def test_a_copy_that_was_moved_aside_can_be_continued(self):
        self.fill()
        self.kill(1, 2, 3)
        self.damage(1, "*.log")
        self.start(1)
        self.until(lambda: self.status(1).get("recovering"))
        self.kill(1)
        self.run_command(1, "continue", str(self.data(1) / "damaged"))
        self.start(1)
        self.assertEqual((self.get(1, 0), self.get(1, 19)), ("v" * 1000, None))

    def test_a_backup_under_load_has_every_earlier_write(self):
        self.fill(0)
        for key in range(3):  # The backup comes in several parts.
            self.put(1, f"large{key}", "v" * 800_000)
        acknowledged, stop = [], threading.Event()

        def write():
            while not stop.is_set():
                acknowledged.append(self.put(1, len(acknowledged))["index"])

        writer = threading.Thread(target=write)
        writer.start()
        try:
            before = self.until(lambda: len(acknowledged) > 20 and len(acknowledged))
            backup = str(self.folder / "backup")
            self.run_command(2, "backup", self.address(2), backup)
        finally:
            stop.set()
            writer.join()
        self.wipe(1, 2, 3)
        self.run_command(3, "restore", backup)
        self.start(3)
        self.assertEqual([self.get(3, key) for key in range(before)], ["v"] * before)
        self.assertEqual(len(self.get(3, "large2")), 800_000)
        self.assertGreater(self.put(3, "new")["index"], acknowledged[before - 1])


class MultiPaxos(LogProtocol, Nodes):
    protocol = "multipaxos"


class Raft(LogProtocol, Nodes):
    protocol = "raft"

    def test_damage_that_shows_only_at_a_read_is_repaired_too(self):
        self.fill(100)
        self.kill(2)
        self.start(2)  # The start turns the log files into tables.
        self.get(2, 0)
        self.kill(2)
        for table in self.data(2).glob("*.sst"):
            # Only the state has this key, and a start does not read the state.
            content = table.read_bytes()
            if b"\0\0\0\x01k0" in content:
                self.damage(2, table.name)
        self.start(2)
        self.until(lambda: self.status(2).get("serving"))
        self.assertEqual({self.get(2, key) for key in range(100)}, {"v" * 1000})
        self.await_repair(2)

    def test_emptied_nodes_find_a_member_that_their_flags_leave_out(self):
        self.fill(1)
        self.until(lambda: any(self.ask(n, "POST", "/v1/members", {"voters": ["n3"]})[0] == 200
                               for n in (1, 2, 3)))
        self.until(lambda: [self.status(3)[key] for key in ("role", "voters")] == ["leader", ["n3"]])
        self.put(3, "later")
        self.wipe(1, 2)
        self.peers = 1, 2
        self.start(1)
        self.until(lambda: self.status(1).get("recovering"))
        self.start(2)
        self.served(3, "POST", "/v1/members", {"voters": ["n1", "n2", "n3"]})
        self.assertEqual(self.get(2, "later"), "v")

    def test_a_backup_says_why_it_waits(self):
        self.start(1)
        self.until(lambda: self.status(1))
        command = self.command(1, "backup", self.address(1), str(self.folder / "backup"))
        with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as backup:
            said = backup.stderr.readline()
            backup.kill()
        self.assertIn("cannot answer yet", said)

    def test_commands_refuse_what_would_lose_data(self):
        self.run_command(1, "init")
        self.start(1)
        self.put(1, "x")
        backup = self.folder / "backup"
        self.run_command(1, "backup", self.address(1), str(backup))
        self.assertIn("exists", self.run_command(1, "backup", self.address(1), str(backup), code=254))
        self.assertIn("cannot connect",
                      self.run_command(1, "backup", self.address(2), f"{backup}2", code=255))
        self.assertIn("in use by another process", self.run_command(1, "continue", code=255))
        self.kill(1)
        for words in ["init"], ["restore", str(backup)]:
            self.assertIn("has data", self.run_command(1, *words, code=254))
        self.assertIn("is not a backup",
                      self.run_command(2, "restore", str(self.folder / "n1.log"), code=254))
        backup.write_bytes(backup.read_bytes()[:-1])
        self.assertIn("cut short", self.run_command(2, "restore", str(backup), code=3))
        self.assertEqual([path.name for path in self.folder.glob("backup*")], ["backup"])
        self.start(1)
        self.assertEqual(self.get(1, "x"), "v")


class Crdt(Nodes):
    protocol = "crdt"

    def test_a_damaged_node_repairs_itself(self):
        self.fill()
        self.kill(1)
        self.damage(1, "*.log")
        self.start(1)
        self.await_repair(1)
        self.assertEqual(self.get(1, 19), "v" * 1000)

    def test_tombstones_go_once_a_dead_node_is_removed(self):
        self.fill(1)
        self.kill(3)
        self.served(1, "DELETE", "/v1/kv/0")
        self.assertEqual(self.ask(1, "POST", "/v1/members", {"voters": ["n2", "n3"]})[0], 400)
        self.served(1, "POST", "/v1/members", {"voters": ["n1", "n2"]})
        self.until(lambda: self.status(1)["entries_held"] == self.status(2)["entries_held"] == 0)
        self.kill(1, 2)
        self.start(2, 3)
        self.until(lambda: "removed for good" in self.status(3).get("advice", ""))
        self.assertEqual(self.ask(3, "PUT", "/v1/kv/x", "1")[0], 503)
        self.assertIsNone(self.get(2, 0))

    def test_a_removed_node_that_returns_empty_loses_no_write(self):
        self.start(1)
        self.served(1, "POST", "/v1/members", {"voters": ["n1"]})
        self.put(1, "synced")
        self.kill(1)
        self.start(3)
        self.put(3, "late")
        self.peers = (1,)
        self.start(1)
        self.until(lambda: "Stop it" in self.status(3).get("advice", ""))
        self.assertEqual(self.get(1, "late"), "v")


class Redlock(Nodes):
    protocol = "redlock"

    def test_an_emptied_server_serves_nothing(self):
        acquire = {"steps": [{"op": "acquire", "key": "l", "value": "me", "ttl_ms": "60000"}]}
        self.start(1, 2, 3)
        for n in 1, 2, 3:
            self.assertTrue(self.served(n, "POST", "/v1/txn", acquire)["committed"])
        self.wipe(1)
        self.start(1)
        self.until(lambda: "no peer can restore" in self.status(1).get("advice", ""))
        self.assertEqual(self.ask(1, "POST", "/v1/txn", acquire)[0], 503)
        self.assertEqual(self.ask(1, "GET", "/v1/kv/resource")[0], 503)
        self.kill(1, 2)
        self.protocol = "raft"
        self.assertIn("has data", self.run_command(2, "init", code=254))
        self.protocol = "redlock"
        self.run_command(1, "init")
        self.start(1)
        self.assertTrue(self.served(1, "POST", "/v1/txn", acquire)["committed"])


if __name__ == "__main__":
    test_main.main()
