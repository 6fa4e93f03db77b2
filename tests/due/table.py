"""The committed table, which has the latest result of each job. README.md describes its columns."""

import os
from dataclasses import astuple, dataclass, fields, replace
from pathlib import Path

TABLE = "tests/due/results.tsv"
RESULTS = ("passed", "partial", "skipped", "failed", "new")
NONE = "-"


class Refusal(Exception):
    """The command cannot start. The text says what to do."""


@dataclass
class Row:
    job: str
    result: str = "new"
    commit: str = NONE
    time: str = NONE
    seconds: int = 0
    passes: int = 0
    passed_commit: str = NONE
    passed_time: str = NONE
    note: str = NONE

    @property
    def is_measured(self) -> bool:
        """Whether `seconds` is the time of a whole run."""
        return self.result in ("passed", "partial")


COLUMNS = [column.name for column in fields(Row)]


def parse_row(cells: list[str]) -> Row:
    row = Row(*(column.type(cell) for column, cell in zip(fields(Row), cells, strict=True)))
    if row.result not in RESULTS:
        raise ValueError(row.result)
    return row


def add_row(rows: dict[str, Row], row: Row) -> None:
    """Of two rows for one job, which a merge can leave, the later result and the later pass count."""
    both = row, rows.get(row.job, row)
    passed = max(both, key=lambda each: each.passed_time)
    rows[row.job] = replace(max(both, key=lambda each: each.time), passes=passed.passes,
                            passed_commit=passed.passed_commit, passed_time=passed.passed_time)


def read_table(root: Path) -> dict[str, Row]:
    path = root / TABLE
    rows: dict[str, Row] = {}
    for number, line in enumerate(path.read_text("utf-8-sig").splitlines() if path.exists() else [], 1):
        cells = line.strip().split("\t")
        if cells in ([""], COLUMNS):
            continue
        try:
            row = parse_row(cells)
        except ValueError:
            raise Refusal(f"{TABLE}:{number}: this is not a row of the table. Delete the line, and its job "
                          "runs again.") from None
        add_row(rows, row)
    return rows


def write_table(root: Path, rows: dict[str, Row]) -> None:
    """Replaces the file in one step, so that a kill leaves the old table or the new one."""
    lines = [COLUMNS, *(astuple(rows[name]) for name in sorted(rows))]
    draft = root / f"{TABLE}.draft"
    with open(draft, "w", encoding="utf-8") as file:
        file.writelines("\t".join(map(str, cells)) + "\n" for cells in lines)
        file.flush()
        os.fsync(file.fileno())
    draft.replace(root / TABLE)
