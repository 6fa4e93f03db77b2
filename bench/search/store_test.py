#!/usr/bin/env python3
"""Proves the store's crash bugs. It stops the storage code before each disk operation in turn, and recovers.

usage: bench/search/store_test.py
"""
import itertools
import pickle
import sys
import unittest
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

import test_main

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).parent / "store"))
from bugs import HELD_OUT, LATE, NAMES, TUNING, Bugs, parse  # noqa: E402
from disk import Corrupt, DiskError  # noqa: E402
from fakes import Crash, MemoryDisk, RecordedBugs  # noqa: E402
from storage import Storage  # noqa: E402


def entries(first: int, last: int) -> list[list[object]]:
    return [[1, ["write", "key", index]] for index in range(first, last + 1)]


@dataclass
class Step:
    """An action of a node that has a snapshot at 100 and a log up to `last`."""
    action: Callable[[Storage], object]
    last: int = 420
    kept: int = 420  # The action must not lose the entries up to here.


STEPS = {
    "append": Step(lambda storage: storage.log.append(entries(421, 422))),
    "roll": Step(lambda storage: storage.log.append(entries(401, 401)), last=400, kept=400),
    "truncate": Step(lambda storage: storage.log.truncate(250), kept=250),
    "snapshot": Step(lambda storage: storage.take_snapshot(400, "state 400")),
    "install": Step(lambda storage: storage.install_snapshot(900, 1, "state 900")),
    "vote": Step(lambda storage: storage.save_term(2, "n2")),
    "recover": Step(lambda storage: Storage(storage.disk, storage.bugs)),
}


def is_intact(storage: Storage, kept: int) -> bool:
    log = storage.log
    return (storage.term, storage.vote) in ((1, "n1"), (2, "n2")) \
        and storage.snapshot == f"state {storage.snapshot_index}" \
        and log.base <= storage.snapshot_index <= log.last and log.last >= kept \
        and log.entries == entries(log.base + 1, log.last)


def recovers(disk: MemoryDisk, bugs: Bugs, kept: int) -> bool:
    """The node must recover, accept more entries, and still have them after a power loss."""
    try:
        storage = Storage(disk, bugs)
        if not is_intact(storage, kept):
            return False
        storage.log.append(entries(storage.log.last + 1, storage.log.last + 2))
        disk.lose_power(keep_names=False)
        return is_intact(Storage(disk, bugs), storage.log.last)
    except Corrupt:
        return False


def crashes(step: Step, names: set[str], failure: type[Exception] = Crash,
            writes_short: bool = False) -> Iterator[tuple[bool, set[str]]]:
    """Yields whether the node recovers, and the recorded damage, for each moment and kind of crash."""
    prepared = Storage(MemoryDisk(), RecordedBugs(names))
    prepared.save_term(1, "n1")
    prepared.log.append(entries(1, step.last))
    prepared.take_snapshot(100, "state 100")
    frozen = pickle.dumps((prepared, prepared.disk, prepared.bugs))
    for changes in itertools.count():
        for kind in ("kill", "power", "power after a journal commit"):
            storage, disk, bugs = pickle.loads(frozen)
            disk.changes_left = changes
            disk.failure, disk.writes_short = failure, writes_short
            with suppress(failure):
                step.action(storage)
            finished = disk.changes_left >= 0
            disk.changes_left, disk.writes_short = -1, False
            if kind != "kill":
                disk.lose_power(keep_names=kind != "power")
            yield recovers(disk, bugs, step.kept), bugs.damage
        if finished:
            return


class CrashTest(unittest.TestCase):
    def assert_real(self, bug: str, step: str) -> None:
        outcomes = list(crashes(STEPS[step], {bug}))
        self.assertIn((False, {bug}), outcomes)
        for recovered, damage in outcomes:
            self.assertEqual(damage, set() if recovered else {bug})

    def test_correct_store_survives_every_crash(self) -> None:
        for name, step in STEPS.items():
            with self.subTest(name):
                self.assertTrue(all(recovered for recovered, _ in crashes(step, set())))

    def test_correct_store_survives_failed_and_short_calls(self) -> None:
        for name, step in STEPS.items():
            with self.subTest(name):
                self.assertTrue(all(recovered for recovered, _ in crashes(step, set(), DiskError, True)))

    def test_short_snapshot(self) -> None:
        outcomes = list(crashes(STEPS["snapshot"], {"short-snapshot"}, writes_short=True))
        self.assertEqual(outcomes[-1], (False, {"short-snapshot"}))

    def test_bugs_do_no_damage_between_steps(self) -> None:
        for name, step in STEPS.items():
            with self.subTest(name):
                self.assertEqual(list(crashes(step, set(NAMES)))[-3:], [(True, set())] * 3)

    def test_no_bug_hides_another(self) -> None:
        damage = {bug for step in STEPS.values() for _, bugs in crashes(step, set(NAMES)) for bug in bugs}
        self.assertEqual(damage, set(TUNING[:7]))

    def test_headless_segment(self) -> None:
        self.assert_real("headless-segment", "roll")

    def test_torn_tail(self) -> None:
        self.assert_real("torn-tail", "append")

    def test_index_before_state(self) -> None:
        self.assert_real("index-before-state", "snapshot")

    def test_early_compaction(self) -> None:
        self.assert_real("early-compaction", "snapshot")

    def test_unfinished_install(self) -> None:
        self.assert_real("unfinished-install", "install")

    def test_term_in_place(self) -> None:
        self.assert_real("term-in-place", "vote")

    def test_segment_aside(self) -> None:
        self.assert_real("segment-aside", "recover")


class OptionTest(unittest.TestCase):
    def test_groups_and_exclusions(self) -> None:
        self.assertEqual(parse("none"), set())
        self.assertEqual(parse("all"), {*TUNING, *HELD_OUT, *LATE})
        self.assertEqual(parse("all,-tuning,-late"), set(HELD_OUT))
        self.assertEqual(parse("late"), set(LATE))
        self.assertEqual(parse("tuning,-torn-tail"), set(TUNING) - {"torn-tail"})
        self.assertEqual(parse("torn-tail,stale-ack"), {"torn-tail", "stale-ack"})
        self.assertRaises(SystemExit, parse, "all,-typo")


def load_tests(loader: unittest.TestLoader, tests: unittest.TestSuite, _: str | None) -> unittest.TestSuite:
    return unittest.TestSuite([tests, loader.loadTestsFromNames(["held_out_test", "late_test"])])


if __name__ == "__main__":
    test_main.main()
