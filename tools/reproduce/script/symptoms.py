"""What a bug looks like in the answers. Each check returns a sentence, or "" if it sees nothing wrong.

An operation of the type `info` may take effect at any later time, or never. One that failed had no effect.
"""
from __future__ import annotations

import re
from collections import Counter
from pathlib import Path
from typing import Any, Callable, Dict

Op = Dict[str, Any]


def with_numbers(value: Any) -> Any:
    """A client may answer "12" for 12."""
    if isinstance(value, list):
        return [with_numbers(item) for item in value]
    return int(value) if isinstance(value, str) and re.fullmatch(r"0|-?[1-9][0-9]*", value) else value


def is_served(op: Op) -> bool:
    return bool(op["type"] == "ok" or (op["type"], op["error"]) == ("fail", "mismatch"))


def single_steps(history: list[Op]) -> list[Op]:
    """Splits each transaction into its reads and writes."""
    steps = [op for op in history if op["f"] != "txn"]
    for op in history:
        for f, key, value in (op["type"] == "ok" and op["result"] or op["value"]) if op["f"] == "txn" else []:
            steps.append({**op, "f": "read" if f == "r" else f, "key": key, "value": value, "result": value})
    return steps


def reads(history: list[Op]) -> list[Op]:
    return [op for op in history if op["f"] == "read" and op["type"] == "ok"]


def with_writes(history: list[Op]) -> list[tuple[Op, list[Op]]]:
    """Each read, with the writes of its key that did not fail. A write of None is a delete."""
    writes: dict[Any, list[Op]] = {}
    for op in history:
        if op["f"] != "read" and op["type"] != "fail" and (op["value"] is not None or op["f"] == "write"):
            writes.setdefault(op["key"], []).append(op)
    return [(read, writes.get(read["key"], [])) for read in reads(history)]


def precedes(write: Op, other: Op) -> bool:
    return bool(write["type"] == "ok" and write["ended"] < other["began"])


def named(read: Op) -> str:
    key = f" of {read['key']}" if read["key"] else ""
    return f"{'the final' if 'final' in read else 'a'} read{key} at {read['node']}"


def missing(history: list[Op]) -> str:
    for read, writes in with_writes(history):
        if absent := {op["value"] for op in writes if precedes(op, read)} - set(read["result"] or []):
            return f"{named(read)} lacks {len(absent)} of the acknowledged writes, such as {min(absent)}"
    return ""


def lost(history: list[Op]) -> str:
    return missing([op for op in history if op["f"] != "read" or "final" in op])


def duplicated(history: list[Op]) -> str:
    for read, writes in with_writes(history):
        sent = Counter(op["value"] for op in writes)
        for value, count in Counter(read["result"] or []).items():
            if count > max(sent[value], 1):
                return f"{named(read)} has {count} copies of {value!r}, which is more than were written"
    return ""


def overwritten(history: list[Op]) -> str:
    def written(op: Op) -> Any:
        return op["value"][1] if op["f"] == "cas" else op["value"]

    for read, writes in with_writes(history):
        sources = [op for op in writes if written(op) == read["result"]]
        for newer in writes:
            if precedes(newer, read) and all(precedes(source, newer) for source in sources):
                change = "a delete" if written(newer) is None else written(newer)
                return f"{named(read)} returned {read['result']!r} after {change} was acknowledged"
    return ""


def miscounted(history: list[Op]) -> str:
    for read, writes in with_writes(history):
        certain = sum(op["value"] for op in writes if precedes(op, read))
        unknown = [op["value"] for op in writes if not precedes(op, read) and op["began"] < read["ended"]]
        low, high = (certain + sum(bound(each, 0) for each in unknown) for bound in (min, max))
        if not low <= (read["result"] or 0) <= high:
            return f"{named(read)} returned {read['result']}, but the additions allow only {low} to {high}"
    return ""


def repeated_id(history: list[Op]) -> str:
    ids = Counter(op["result"] for op in history if op["type"] == "ok")
    return next((f"{each!r} was given out {count} times" for each, count in ids.items() if count > 1), "")


def crash(exit_code: int | None) -> str:
    """With that code, or with any if it is None. A shell reports the signal N as 128 + N."""
    for node, code in map(str.split, Path("exits").read_text().splitlines()):
        if exit_code in (None, int(code)):
            return f"{node} exited by itself with code {code}"
    return ""


def outage(before: list[Op], after: list[Op], is_total: bool) -> str:
    """Nodes are only counted, because another one may have taken over."""
    served = [op for op in after if is_served(op)]
    if not served:
        return "no request was served after the last fault"
    for f in [] if is_total else sorted({op["f"] for op in before}):
        then, now = (len({op["node"] for op in ops if op["f"] == f}) for ops in (before, served))
        if now < then:
            return f"{then} of the nodes served `{f}` before the first fault, and only {now} after the last"
    return ""


OF_DATA: dict[str, Callable[[list[Op]], str]] = {
    check.__name__: check for check in (missing, lost, duplicated, overwritten, miscounted)}
