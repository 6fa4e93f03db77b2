"""Decides which job runs next. Times are seconds since the start of the run."""

import enum
from dataclasses import dataclass

from job import Job
from repository import Repository
from table import Row

JOBS_AT_A_TIME = 2
# The rest of the time goes to the jobs that have not run for longest, so that frequent changes starve none.
URGENT_SHARE = 2 / 3


class Urgency(enum.IntEnum):
    MAYBE_FIXED = enum.auto()
    NEW = enum.auto()
    FAILED = enum.auto()  # after the new jobs, or a run would not go on where the last one stopped
    CHANGED = enum.auto()
    OLD = enum.auto()


@dataclass
class Due:
    job: Job
    row: Row
    urgency: Urgency

    @property
    def expected_seconds(self) -> float:
        if self.row.result == "failed":  # it may have ended at once, or hung
            return 60 * self.job.minutes
        measured = 1.2 * self.row.seconds
        return measured if self.row.is_measured else max(measured, 60 * self.job.minutes)

    @property
    def limit_seconds(self) -> float:
        """Only ends a job that hangs, and must spare one on a slow machine."""
        if self.row.is_measured:
            return max(600, 2 * 60 * self.job.minutes, 3 * self.row.seconds)
        return max(1200, 3 * 60 * self.job.minutes)


def urgency_of(job: Job, row: Row, repository: Repository) -> Urgency | None:
    """None for a job that has passed on these sources."""
    is_current = repository.has_same_sources(row.commit)
    if row.result == "new":
        return Urgency.NEW
    if row.result == "failed":
        return Urgency.FAILED if is_current else Urgency.MAYBE_FIXED
    if row.result == "passed" and is_current:
        return None
    return Urgency.CHANGED if repository.has_changed(job.folders, row.commit) else Urgency.OLD


def due_jobs(jobs: list[Job], rows: dict[str, Row], repository: Repository) -> list[Due]:
    return [Due(job, rows[job.name], urgency) for job in jobs
            if (urgency := urgency_of(job, rows[job.name], repository)) is not None]


def candidates(waiting: list[Due], now: float, budget: float) -> list[Due]:
    """The jobs that should end in time, with the most urgent one first."""
    def rank(due: Due) -> tuple[Urgency, str]:
        # A failure must come first even in a short run, so it only has to start within the share.
        needed = 0 if due.urgency == Urgency.MAYBE_FIXED else due.expected_seconds
        has_priority = now + needed <= URGENT_SHARE * budget
        return due.urgency if has_priority else Urgency.OLD, due.row.time

    return sorted((due for due in waiting if now + due.expected_seconds <= budget), key=rank)


def companion(ranked: list[Due], ready: set[str], free_seconds: float) -> Due | None:
    """The job to start beside one that should run for `free_seconds` more. `ready` names those that need no
    build. If the first job needs the whole machine, only one that does not delay it may pass it."""
    return next((due for due in ranked if not due.job.alone and due.job.name in ready
                 and (due is ranked[0] or due.expected_seconds <= free_seconds)), None)
