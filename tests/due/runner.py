"""Runs the due jobs until the time is up, and writes each result to the table at once."""

import dataclasses
import re
import time

from checkout import Checkout, Command
from repository import Repository
from schedule import JOBS_AT_A_TIME, Due, candidates, companion
from table import NONE, Row, add_row, read_table, write_table
from watchdog import POLL_SECONDS

SKIPPED = 77
NOTE_LENGTH_MAX = 200


def result_of(command: Command) -> tuple[str, str]:
    """The result of a command that has ended, and the note for the table."""
    skips = "; ".join(re.findall(r"^skipped: (.*)", command.log.read_text(errors="replace"), re.MULTILINE))
    if command.exit_code() == SKIPPED:
        return "skipped", skips
    if command.exit_code() != 0:
        return "failed", f"exit code {command.exit_code()}"
    return "partial" if skips else "passed", skips


class Runner:
    def __init__(self, repository: Repository, checkout: Checkout, began: float, budget: float) -> None:
        self.repository, self.checkout = repository, checkout
        self.began, self.budget = began, budget
        self.running: dict[Command, Due] = {}
        self.installed = {""}
        self.builds: dict[str, Command] = {}  # those that have ended
        self.results: list[Row] = []

    def now(self) -> float:
        return time.monotonic() - self.began

    def say(self, word: str, text: str) -> None:
        minutes, seconds = divmod(int(self.now()), 60)
        print(f"{minutes:3}:{seconds:02} {word:9}{text}", flush=True)

    def run(self, waiting: list[Due]) -> None:
        """Removes each job that it starts from `waiting`."""
        try:
            while self.now() < self.budget:
                due = self.choose(waiting)
                if due is None and not self.running:
                    break
                if due is None:
                    self.await_an_end()
                elif self.is_ready(due):
                    waiting.remove(due)
                    self.start(due)
                else:
                    self.prepare(due)
        finally:
            for command, due in self.running.items():
                self.abandon(command, due)
            for command in self.running:
                command.stop()

    def is_ready(self, due: Due) -> bool:
        return due.job.needs in self.installed and (not due.job.build or due.job.build in self.builds)

    def choose(self, waiting: list[Due]) -> Due | None:
        ranked = candidates(waiting, self.now(), self.budget)
        if not self.running:
            return next(iter(ranked), None)
        if len(self.running) == JOBS_AT_A_TIME or any(due.job.alone for due in self.running.values()):
            return None
        free_seconds = max(due.expected_seconds - command.seconds() for command, due in self.running.items())
        return companion(ranked, {due.job.name for due in ranked if self.is_ready(due)}, free_seconds)

    def prepare(self, due: Due) -> None:
        assert not self.running, "no job may run beside a compiler"
        if due.job.needs not in self.installed:
            self.checkout.finish(f"needs_of {due.job.needs}")  # Ignored: the job says what it lacks.
            self.installed.add(due.job.needs)
            return
        self.say("building", f"for {due.job.name}")
        build = Command(self.checkout, due.job.build, f"{due.job.name}.build")
        try:
            while build.exit_code() is None:
                if self.now() >= self.budget:
                    self.say("stopped", "the build. The next run continues it.")
                    return
                time.sleep(POLL_SECONDS)
            self.builds[due.job.build] = build
        finally:
            build.stop()

    def start(self, due: Due) -> None:
        assert len(self.running) < (1 if due.job.alone else JOBS_AT_A_TIME)
        build = self.builds.get(due.job.build)
        if build is not None and build.exit_code() != 0:
            result, note = result_of(build)
            self.record(due, build, result, f"its build: {note}", 0)
        else:
            self.say("started", due.job.name)
            self.running[Command(self.checkout, due.job.command, due.job.name, due.row.passes)] = due

    def await_an_end(self) -> None:
        while self.now() < self.budget:
            for command, due in self.running.items():
                if command.exit_code() is not None:
                    result, note = result_of(command)
                elif command.seconds() > due.limit_seconds:
                    result, note = "failed", "it did not end"
                else:
                    continue
                del self.running[command]
                self.record(due, command, result, note, round(command.seconds()))
                command.stop()
                return
            time.sleep(POLL_SECONDS)

    def abandon(self, command: Command, due: Due) -> None:
        """The job keeps its old result. An estimate that was too low grows."""
        seconds = round(command.seconds())
        note = f"a later run was stopped after {seconds} s" if due.row.result == "passed" else due.row.note
        seconds = due.row.seconds if due.row.is_measured else max(due.row.seconds, seconds)
        self.store(due.row, dataclasses.replace(due.row, seconds=seconds, note=note))
        self.say("stopped", f"{due.job.name}, which stays due")

    def record(self, due: Due, command: Command, result: str, note: str, seconds: int) -> None:
        note = " ".join(note.replace(f"{self.checkout.folder}/", "").split())[:NOTE_LENGTH_MAX].strip()
        row = dataclasses.replace(due.row, result=result, commit=self.repository.head, seconds=seconds,
                                  time=time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()), note=note or NONE)
        if result == "passed":
            row.passes, row.passed_commit, row.passed_time = row.passes + 1, row.commit, row.time
        self.store(due.row, row)
        self.results.append(row)
        if result == "failed":
            note += f". See {command.log.relative_to(self.repository.root)}"
        self.say(result, f"{row.job} ({seconds} s){': ' if note else ''}{note}")

    def store(self, old: Row, row: Row) -> None:
        # Read again, because a pull may have brought other rows meanwhile.
        rows = read_table(self.repository.root)
        # The row that this run began with is replaced even if another machine's clock dated it later.
        if rows.get(row.job) == old:
            del rows[row.job]
        add_row(rows, row)
        write_table(self.repository.root, rows)
