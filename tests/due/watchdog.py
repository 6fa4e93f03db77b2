"""watchdog.py COMMAND...: runs it, and ends all its processes when it exits or when standard input closes.

The runner holds the other end of that pipe, so this also works after a `kill -9` of the runner.
"""

import contextlib
import ctypes
import os
import select
import signal
import subprocess
import sys
import time
from pathlib import Path

PR_SET_CHILD_SUBREAPER = 36
GRACE_SECONDS = 5
POLL_SECONDS = 0.05


def descendants() -> list[int]:
    children: dict[int, list[int]] = {}
    for name in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):  # Ignored: the process has just ended.
            parent = Path("/proc", name, "stat").read_bytes().rpartition(b")")[2].split()[1]
            children.setdefault(int(parent), []).append(int(name))
    found = [os.getpid()]
    for pid in found:
        found += children.pop(pid, [])
    return found[1:]


def reap() -> dict[int, int]:
    """The exit codes of the children that have ended."""
    codes = {}
    with contextlib.suppress(ChildProcessError):
        while (ended := os.waitpid(-1, os.WNOHANG))[0]:
            codes[ended[0]] = os.waitstatus_to_exitcode(ended[1])
    return codes


def signal_all(number: int) -> None:
    for pid in descendants():
        with contextlib.suppress(ProcessLookupError, PermissionError):
            os.kill(pid, number)


def end_descendants() -> None:
    """SIGTERM comes first, so that scripts remove their folders and Ninja its unfinished files."""
    signal_all(signal.SIGTERM)
    deadline = time.monotonic() + GRACE_SECONDS
    while descendants():
        time.sleep(POLL_SECONDS)
        if time.monotonic() > deadline:
            signal_all(signal.SIGKILL)
        reap()


def main() -> int:
    # Nodes have sessions of their own. As a subreaper, this process still finds them when they are orphans.
    if ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) != 0:
        sys.exit("The kernel does not let this process adopt orphans.")
    # A shell's `&` and nohup ignore these, and the programs that tests interrupt would inherit that.
    for number in signal.SIGINT, signal.SIGQUIT, signal.SIGHUP, signal.SIGTERM:
        signal.signal(number, lambda received, _: sys.exit(128 + received))
    command = subprocess.Popen(sys.argv[1:], stdin=subprocess.DEVNULL)
    try:
        while not select.select([sys.stdin], [], [], POLL_SECONDS)[0]:
            if (code := reap().get(command.pid)) is not None:
                return code if code >= 0 else 128 - code
        return 128 + signal.SIGTERM
    finally:
        end_descendants()


if __name__ == "__main__":
    sys.exit(main())
