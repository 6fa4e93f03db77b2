"""A test of the tester that explores: runs generated stores under generated plans, and checks the verdicts.

Usage: explore_test.py [--jobs N] [--decided PERCENT] [--keep FOLDER] SEEDS...

The environment variable ORDEAL is the path of the program under test. See README.md.
"""
import argparse
import collections
import concurrent.futures
import dataclasses
import json
import os
import pathlib
import shutil
import sys
import tempfile
import time

from combination import Combination
from damage import Notes
from tester_test import disagreements, launch


@dataclasses.dataclass
class Outcome:
    store: str  # correct, dormant (its bug never acted), harmless (it did no certain damage) or damaged
    verdict: str
    codes: list
    problem: str
    text: str


def verdict_of(code, folder):
    """Returns the verdict, and the codes that explain it."""
    file = folder / "store/latest/verdict.json"
    if code not in (0, 1, 2) or not file.exists():
        return f"exit code {code}", []
    stored = json.loads(file.read_text())
    if code != stored["exit_code"]:
        return f"exit code {code}", []
    codes = [finding.get("anomaly", finding["checker"]) for finding in stored["findings"]
             if finding["verdict"] == stored["verdict"] != "valid"]
    return stored["verdict"], sorted(set(codes or stored.get("vacuous_codes", [])))


def problem_of(combination, store, verdict, damage):
    if verdict.startswith("exit code"):
        return "no verdict"
    if store in ("correct", "dormant") and verdict == "invalid":
        return "false alarm"
    # This includes a correct replica that still lags, because Ordeal then did not examine it.
    if damage and verdict == "valid":
        return "missed damage"
    # Replicas may still differ when a run ends early.
    if store in ("correct", "dormant") and damage and combination.architecture != "gossip":
        return "damage without a bug"
    return ""


def run(seed, top):
    combination, folder = Combination(seed), top / str(seed)
    shutil.rmtree(folder, ignore_errors=True)
    combination.write(folder)
    began = time.monotonic()
    result = launch(["--plan", "plan.yaml", "--store", "store"], folder)
    (folder / "output.txt").write_text(result.stdout)
    notes = Notes(combination, folder)
    damage = notes.damage()
    store = ("correct" if not combination.bug else "dormant" if not notes.bug_acted() else
             "damaged" if damage else "harmless")
    verdict, codes = verdict_of(result.returncode, folder)
    problem = problem_of(combination, store, verdict, damage) or "; ".join(disagreements(folder / "store"))
    text = (f"seed {seed} ({combination}): {store}, {' '.join([verdict, *codes])} "
            f"({time.monotonic() - began:.0f} s)")
    if problem:
        noted = "".join(f"The store noted: {each}\n" for each in damage[:3])
        text = (f"FAILED {text}: {problem}\n{noted}{result.stdout}"
                f"Repeat it with: python3 {sys.argv[0]} --keep build/explore {seed}")
    return Outcome(store, verdict, codes, problem, text)


def print_counts(title, names):
    counts = collections.Counter(names)
    print(f"{title}: {', '.join(f'{count} {name}' for name, count in counts.most_common()) or 'none'}")


def summarise(outcomes, decided_percent_min):
    """Returns whether the test passed."""
    print()
    for store in "correct", "dormant", "harmless", "damaged":
        print_counts(f"{store} stores", (each.verdict for each in outcomes if each.store == store))
    undecided = [each for each in outcomes if each.verdict not in ("valid", "invalid")]
    print_counts("reasons of undecided runs", (code for each in undecided for code in each.codes))
    problems = [each.problem for each in outcomes if each.problem]
    print_counts("failures", problems)
    decided = len(outcomes) - len(undecided)
    print(f"{len(problems)} of {len(outcomes)} combinations failed, and {decided} were decided "
          f"({100 * decided // len(outcomes)} %, required: {decided_percent_min} %)")
    return not problems and 100 * decided >= decided_percent_min * len(outcomes)


def seed_range(text):
    first, _, last = text.partition("..")
    seeds = range(int(first), int(last or first) + 1)
    if not seeds:
        raise ValueError(text)
    return seeds


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--jobs", type=int, default=3, help="run this many seeds at a time (default: 3)")
    parser.add_argument("--decided", type=int, default=0, metavar="PERCENT",
                        help="fail if fewer runs are valid or invalid (default: 0)")
    parser.add_argument("--keep", metavar="FOLDER",
                        help="keep the files of each seed in FOLDER/SEED, replacing it")
    parser.add_argument("seeds", nargs="+", type=seed_range, help="a seed, or a range such as 1..400")
    options = parser.parse_args()
    seeds = dict.fromkeys(seed for seeds in options.seeds for seed in seeds)
    outcomes = []
    with tempfile.TemporaryDirectory() as temporary, \
            concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        os.chmod(temporary, 0o755)
        top = pathlib.Path(options.keep or temporary).resolve()
        for outcome in pool.map(lambda seed: run(seed, top), seeds):
            print(outcome.text, flush=True)
            outcomes.append(outcome)
    return 0 if summarise(outcomes, options.decided) else 1


if __name__ == "__main__":
    sys.exit(main())
