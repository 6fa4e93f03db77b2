"""One job of `./test --due`. jobs.py lists them."""

from dataclasses import dataclass, field


@dataclass
class Job:
    name: str
    # Bash, in the checkout, with the functions of cmake/packages.sh. Exit code 77 means that nothing ran.
    command: str
    # The estimate that counts until the job has passed. A job fails if it takes far longer.
    minutes: float
    # A change in one of these makes the job due.
    folders: list[str] = field(default_factory=list)
    # The part of tests/support/needs.sh that names the job's packages.
    needs: str = ""
    # Bash that runs once before all jobs that name it. It may be stopped at any time, and must then resume.
    build: str = ""
    # The job compiles, starts several clusters, or depends on processes that answer in time.
    alone: bool = False
