"""The commands `./test --due`, `--long` and `--status`. See README.md."""

import argparse
import difflib
import fnmatch
import math
import signal
import sys
import time
from collections import Counter
from collections.abc import Iterable
from pathlib import Path
from typing import NoReturn

from checkout import Checkout, list_jobs
from job import Job
from repository import Repository
from runner import SKIPPED, Runner
from schedule import JOBS_AT_A_TIME, due_jobs
from table import NONE, RESULTS, TABLE, Refusal, Row, read_table, write_table
from watchdog import GRACE_SECONDS

ROOT = Path(__file__).resolve().parents[2]
BAD_INPUT = 254
# For the start of ./test, and for stopping the jobs.
RESERVED_SECONDS = 2 + JOBS_AT_A_TIME * GRACE_SECONDS


class Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        raise Refusal(f"{message}. See ./test --help.")


def minutes(text: str) -> float:
    try:
        if 0 < float(text) < math.inf:
            return float(text)
    except ValueError:
        pass
    raise argparse.ArgumentTypeError(f"'{text}' is not a positive number of minutes, such as 20")


def parse_arguments() -> argparse.Namespace:
    parser = Parser(prog="./test", allow_abbrev=False)
    mode = parser.add_mutually_exclusive_group(required=True)
    mode.add_argument("--due", type=minutes, metavar="MINUTES", help="run due jobs for at most this long")
    mode.add_argument("--long", action="store_true", help="run all due jobs")
    mode.add_argument("--status", action="store_true", help="show when each job last passed")
    parser.add_argument("--since", metavar="COMMIT",
                        help="with --status: list the jobs without a pass after COMMIT, and fail if any")
    parser.add_argument("patterns", nargs="*", metavar="JOB", help="take only these jobs. * matches any text")
    options = parser.parse_intermixed_args()
    if options.since is not None and not options.status:
        parser.error("--since needs --status")
    return options


def matching(names: list[str], patterns: list[str]) -> set[str]:
    """A pattern matches whole parts of a name: `long` and `tester_test` match `long/tester_test/1-of-4`."""
    chosen = set()
    for pattern in patterns or ["*"]:
        found = {name for name in names if fnmatch.fnmatchcase(f"/{name}/", f"*/{pattern.strip('/')}/*")}
        if patterns and not found:
            nearest = difflib.get_close_matches(pattern, names, 1)
            advice = f"Did you mean {nearest[0]}?" if nearest else "./test --status lists them."
            raise Refusal(f"no job matches '{pattern}'. {advice}")
        chosen |= found
    return chosen


def rows_of(jobs: list[Job]) -> dict[str, Row]:
    rows = read_table(ROOT)
    return {job.name: rows.get(job.name, Row(job.name)) for job in jobs}


def counts_of(rows: Iterable[Row]) -> str:
    counts = Counter(row.result for row in rows)
    return ", ".join(f"{counts[result]} {result}" for result in RESULTS if counts[result]) or "none"


def summarise(rows: list[Row], repository: Repository) -> None:
    due = sum(row.result != "passed" or not repository.has_same_sources(row.commit) for row in rows)
    print(f"{due} of {len(rows)} jobs are due on commit {repository.head}. "
          f"Latest results: {counts_of(rows)}.")


def show_status(options: argparse.Namespace, repository: Repository) -> int:
    if options.since is not None:  # for a release, which must not miss a job that has no row yet
        table = rows_of(list_jobs(Checkout(repository).folder))
    else:
        table = rows_of(list_jobs(ROOT)) if (ROOT / "build/dev/build.ninja").exists() else read_table(ROOT)
    shown = rows = [table[name] for name in sorted(matching(list(table), options.patterns))]
    if options.since is not None:
        later = repository.commits_after(options.since)
        shown = [row for row in rows
                 if row.result == "failed" or not any(each.startswith(row.passed_commit) for each in later)]
    width = max((len(row.job) for row in shown), default=0)
    print(f"{'job':{width}}  result   seconds  last passed")
    for row in shown:
        passed = "never" if row.passed_commit == NONE else f"{row.passed_time[:10]} on {row.passed_commit}"
        note = "" if row.note == NONE else f"  ({row.note})"
        print(f"{row.job:{width}}  {row.result:8} {row.seconds:7}  {passed}{note}")
    if options.since is None:
        summarise(rows, repository)
        return 0
    print(f"{len(shown)} of {len(rows)} jobs have failed, or have not passed since {options.since}.")
    return 1 if shown or not rows else 0


def run_jobs(options: argparse.Namespace, repository: Repository) -> int:
    began = time.monotonic()
    checkout = Checkout(repository)
    jobs = list_jobs(checkout.folder)
    rows = rows_of(jobs)
    chosen = matching(list(rows), options.patterns)
    write_table(ROOT, rows)
    summarise([rows[name] for name in chosen], repository)
    if repository.has_uncommitted_changes():
        print("Your uncommitted changes are not tested.")
    waiting = due_jobs([job for job in jobs if job.name in chosen], rows, repository)
    if not waiting:
        return 0

    budget = math.inf if options.long else 60 * options.due - RESERVED_SECONDS
    runner = Runner(repository, checkout, began, budget)
    too_long = [due for due in waiting if runner.now() + due.expected_seconds > budget]
    runner.run(waiting)

    print(f"\nResults of this run: {counts_of(runner.results)}.")
    if runner.results:
        print(f"Commit {TABLE} to keep them.")
    for row in runner.results:
        if row.result != "passed":
            print(f"{row.result}: {row.job}: {row.note}")
    if too_long:
        longest = max(too_long, key=lambda due: due.expected_seconds)
        print(f"Jobs that need more time than this run had: {len(too_long)}. The longest is "
              f"{longest.job.name}, with --due {math.ceil(longest.expected_seconds / 60) + 1}.")
    summarise([row for row in read_table(ROOT).values() if row.job in chosen], repository)
    results = {row.result for row in runner.results}
    return 1 if "failed" in results else 0 if results & {"passed", "partial"} else SKIPPED


def main() -> int:
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    try:
        options = parse_arguments()
        return (show_status if options.status else run_jobs)(options, Repository(ROOT))
    except Refusal as refusal:
        print(f"ordeal: {refusal}", file=sys.stderr)
        return BAD_INPUT
    except KeyboardInterrupt:
        print("Interrupted. The next run goes on from here.", file=sys.stderr)
        return 128 + signal.SIGINT


if __name__ == "__main__":
    sys.exit(main())
