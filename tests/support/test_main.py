"""The main function of every Python test. A folder of tests has a link to this file.

It takes unittest's arguments. It prints each skip, and exits with 77 if nothing ran.
With ORDEAL_TEST_SHARD=I/N, it runs every Nth case, beginning with the Ith.
"""

import os
import sys
import unittest
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import NoReturn

SKIPPED = 77


def cases_of(test: unittest.TestSuite | unittest.TestCase) -> Iterator[unittest.TestCase]:
    if isinstance(test, unittest.TestSuite):
        for part in test:
            yield from cases_of(part)
    else:
        yield test


def shard_of(cases: list) -> list:
    # Removed, because a case may start another test.
    index, count = map(int, os.environ.pop("ORDEAL_TEST_SHARD", "1/1").split("/"))
    return cases[index - 1::count]


class Result(unittest.TextTestResult):
    has_pass = False

    def startTest(self, test):
        super().startTest(test)
        if self.showAll:
            self.stream.writeln()  # so that a `skipped: ` that the case prints begins its line

    def addSuccess(self, test):
        super().addSuccess(test)
        self.has_pass = True

    def addSubTest(self, test, subtest, error):
        super().addSubTest(test, subtest, error)
        self.has_pass |= error is None


def run(cases: list[unittest.TestCase], options: unittest.TestProgram) -> Result:
    runner = unittest.TextTestRunner(resultclass=Result, verbosity=options.verbosity,
                                     failfast=options.failfast)
    return runner.run(unittest.TestSuite(cases))


class Arguments(unittest.TestProgram):
    def runTests(self) -> None:
        """Leaves the chosen cases to `main`."""


def main(threads: int = 1) -> NoReturn:
    """With several threads, each case gets the fixtures of its class and module anew."""
    options = Arguments(verbosity=2 if threads == 1 else 0)
    cases = shard_of(list(cases_of(options.test)))
    if threads == 1:
        results = [run(cases, options)]
    else:
        with ThreadPoolExecutor(threads) as pool:
            results = list(pool.map(lambda case: run([case], options), cases))
    for result in results:
        for case, reason in result.skipped:
            print(f"skipped: {case.id().replace('__main__.', '')}: {reason}")
    if not cases:
        print("skipped: the arguments select no case")
    if not all(result.wasSuccessful() for result in results):
        sys.exit(1)
    sys.exit(0 if any(result.has_pass for result in results) else SKIPPED)
