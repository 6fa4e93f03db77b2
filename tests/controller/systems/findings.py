#!/usr/bin/env python3
"""Runs the plans of plans/findings, and checks what their opening comments say.

A plan must be invalid with the anomaly of `Shows` in most runs. With the flags of `Cure`, every run must be
valid. A plan whose server is not installed is skipped.
"""
import argparse
import concurrent.futures
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile
import time

PLANS = pathlib.Path(__file__).resolve().parents[3] / "plans/findings"
ENVIRONMENT_ERROR = 255


def header(name):
    found = dict(re.findall(r"^# (\w+): (.*)$", (PLANS / f"{name}.yaml").read_text(), re.MULTILINE))
    assert {"Source", "Version", "Shows", "Cure"} <= found.keys(), f"{name} lacks a line of its header"
    return found


def anomalies(verdict):
    broken = [finding for finding in verdict["findings"] if finding["verdict"] == "invalid"]
    return {each["anomaly"] for finding in broken
            for each in [finding, *(finding.get("details") or {}).get("anomalies", [])]}


def run(name, flags):
    """The exit code, the anomalies, the seconds and the output of one run, far from the checkout."""
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o755)  # Servers run as other users.
        began = time.monotonic()
        done = subprocess.run([options.ordeal, "run", "--plan", f"findings/{name}", *flags], cwd=folder,
                              text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        verdict = pathlib.Path(folder, "store/latest/verdict.json")
        found = anomalies(json.loads(verdict.read_text())) if verdict.exists() else set()
        return done.returncode, found, time.monotonic() - began, done.stdout


def report(name, what, runs, wanted, is_right):
    right = sum(map(is_right, runs))
    lines = [f"{'ok    ' if right >= wanted else 'FAILED'} {name}: {what} in {right} of {len(runs)} runs, "
             f"each at most {max(seconds for _, _, seconds, _ in runs):.0f} s"]
    lines += [line for each in runs if not is_right(each) for line in each[3].splitlines()[-25:]]
    print("\n".join(lines), flush=True)
    return right >= wanted


def check(name):
    said = header(name)
    code, _, _, output = run(name, ["--dry-run"])
    if code == ENVIRONMENT_ERROR:
        print(f"skipped: the finding {name}: {output.splitlines()[-1]}", flush=True)
        return True
    passed = report(name, said["Shows"], [run(name, []) for _ in range(options.runs)], options.runs // 2 + 1,
                    lambda each: each[0] == 1 and said["Shows"] in each[1])
    if said["Cure"].startswith("--") and not options.no_cures:
        cured = [run(name, shlex.split(said["Cure"])) for _ in range(options.runs)]
        passed &= report(name, f"valid with {said['Cure']}", cured, options.runs, lambda each: each[0] == 0)
    return passed


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("ordeal", type=os.path.abspath, help="the program to test")
parser.add_argument("names", nargs="*", help="the findings to check. Default: all")
parser.add_argument("--runs", type=int, default=3, help="run each plan and each cure this often")
parser.add_argument("--jobs", type=int, default=1, help="check this many findings at a time")
parser.add_argument("--no-cures", action="store_true", help="run only the plans")
options = parser.parse_args()
with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
    results = list(pool.map(check, options.names or sorted(plan.stem for plan in PLANS.glob("*.yaml"))))
sys.exit(0 if all(results) else 1)
