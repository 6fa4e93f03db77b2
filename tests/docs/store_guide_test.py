"""The guide "Run the store" works as it is written. Its commands run in one shell, on free ports.

A reader waits and asks again, so a command that only asks is repeated until it prints what the page shows.
The environment variable ORDEAL_NODE is the path of the program under test.
"""
import os
import pathlib
import re
import signal
import socket
import subprocess
import tempfile
import time
import unittest

import test_main
from examples_test import ROOT, matches

PATIENCE_SECONDS = 60
END = "end of the output"


def free_port_prefixes():
    """Two numbers that give free ports with each of the last digits 1 to 4."""
    def is_free(port):
        with socket.socket() as probe:
            try:
                probe.bind(("127.0.0.1", port))
            except OSError:
                return False
        return True

    # These lie below the ports that the kernel hands out.
    prefixes = (n for n in range(2000 + os.getpid() % 900, 3200)
                if all(is_free(n * 10 + i) for i in range(1, 5)))
    return next(prefixes), next(prefixes)


class StoreGuide(unittest.TestCase):
    def start_shell(self, folder):
        path = os.path.dirname(os.path.abspath(os.environ["ORDEAL_NODE"])) + os.pathsep + os.environ["PATH"]
        shell = subprocess.Popen(["bash"], cwd=folder, env={**os.environ, "PATH": path, "no_proxy": "*"},
                                 text=True,
                                 stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                 start_new_session=True)
        self.addCleanup(shell.communicate)
        self.addCleanup(os.killpg, shell.pid, signal.SIGKILL)
        return shell

    @staticmethod
    def execute(shell, command):
        shell.stdin.write(f"{command}\nprintf '\\n%s\\n' '{END}'\n")
        shell.stdin.flush()
        return "".join(iter(shell.stdout.readline, END + "\n"))

    def follow_guide(self, flags):
        clients, peers = free_port_prefixes()
        text = (ROOT / "docs/guides/store.md").read_text(encoding="utf-8")
        text = text.replace(":800", f":{clients}").replace(":900", f":{peers}")
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        script = pathlib.Path(folder.name, "node")
        written = re.search(r"^```sh\n(.*?)^```", text, re.M | re.S)[1]
        script.write_text(written.replace('"$@"', flags + ' "$@"'))
        script.chmod(0o755)
        shell = self.start_shell(folder.name)
        blocks = "".join(re.findall(r"^```console\n(.*?)^```", text, re.M | re.S))
        for example in re.split(r"^\$ ", blocks, flags=re.M)[1:]:
            command, _, shown = example.partition("\n")
            deadline = time.monotonic() + (PATIENCE_SECONDS if re.search(r"\b(curl|grep)\b", command) else 0)
            while not matches(shown, printed := self.execute(shell, command)):
                self.assertLess(time.monotonic(), deadline,
                                f"$ {command}\n--- the page shows\n{shown}--- the command printed\n{printed}")
                time.sleep(0.05)

    def test_raft(self):
        self.follow_guide("--election-timeout 300ms --heartbeat 50ms")

    def test_multipaxos(self):
        self.follow_guide("--election-timeout 300ms --heartbeat 50ms --protocol multipaxos")


if __name__ == "__main__":
    test_main.main()
