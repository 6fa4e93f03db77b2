"""The checkout in build/due, and the commands that run in it."""

import fcntl
import json
import os
import subprocess
import sys
import time
from pathlib import Path

from job import Job
from repository import Repository
from table import Refusal

# These would let a job pass on a part of its cases.
NARROWING_VARIABLES = ("GTEST_", "ORDEAL_FUZZ_", "ORDEAL_SEED", "ORDEAL_STORAGE_SEEDS", "ORDEAL_TEST_SHARD",
                       "ORDEAL_REWRITE")


def bash(command: str) -> list[str]:
    return ["bash", "-c", f"source cmake/packages.sh && source tests/support/needs.sh && {{\n{command}\n}}"]


def list_jobs(tree: Path) -> list[Job]:
    """By that tree's own script, so that the list fits its commit."""
    done = subprocess.run([sys.executable, "-B", "tests/due/jobs.py"], cwd=tree, stdout=subprocess.PIPE)
    if done.returncode != 0:
        raise Refusal("could not list the jobs. The lines above say why.")
    return [Job(**job) for job in json.loads(done.stdout)]


class Command:
    """A running command. None of its processes outlives the runner."""

    def __init__(self, checkout: "Checkout", command: str, log: str, turn: int = 0) -> None:
        self.log = checkout.logs / f"{log}.log"
        self.log.parent.mkdir(parents=True, exist_ok=True)
        self.began = time.monotonic()
        variables = {name: text for name, text in os.environ.items()
                     if not name.startswith(NARROWING_VARIABLES)}
        self.log.write_text(f"$ {command}\n")
        with open(self.log, "a") as output:
            self.watchdog = subprocess.Popen(
                [sys.executable, "-B", "tests/due/watchdog.py", *bash(command)], cwd=checkout.folder,
                env={**variables, "ORDEAL_TURN": str(turn)}, stdin=subprocess.PIPE, stdout=output,
                stderr=subprocess.STDOUT, start_new_session=True, pass_fds=[checkout.in_use.fileno()])

    def seconds(self) -> float:
        return time.monotonic() - self.began

    def exit_code(self) -> int | None:
        return self.watchdog.poll()

    def stop(self) -> None:
        self.watchdog.communicate()


class Checkout:
    def __init__(self, repository: Repository) -> None:
        top = repository.root / "build/due"
        self.folder, self.logs = top / "checkout", top / "logs"
        top.mkdir(parents=True, exist_ok=True)
        self.owned = open(top / "runner.lock", "w")
        try:
            fcntl.flock(self.owned, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise Refusal("jobs are already running in this clone. Wait for them, or stop them.") from None
        # The watchdogs of a killed runner hold this until their processes have ended.
        self.in_use = open(top / "jobs.lock", "w")
        fcntl.flock(self.in_use, fcntl.LOCK_EX)
        repository.check_out(self.folder)
        if not self.finish("ordeal_build dev build.ninja"):
            raise Refusal(f"CMake fails on commit {repository.head}. Fix that, and commit the fix.")

    def finish(self, command: str) -> bool:
        """Runs a command that must not be stopped halfway, such as apt. It may ask for a password."""
        return subprocess.run(bash(command), cwd=self.folder, pass_fds=[self.in_use.fileno()]).returncode == 0
