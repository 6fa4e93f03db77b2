#!/usr/bin/env python3
"""Runs the plans of plans/findings, and checks what their opening comments say.

A plan must be invalid with the anomaly of `Shows` in one of its runs. With the flags of `Cure`, its run must
be valid. A plan whose server is not installed is skipped. The exit code is 77 if all were.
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


def attempt(name, what, flags, runs_max, is_right):
    """Runs a plan until one run is right, and returns whether one was."""
    for number in range(1, runs_max + 1):
        code, found, seconds, output = run(name, flags)
        if is_right(code, found):
            print(f"ok     {name}: {what} in run {number} ({seconds:.0f} s)", flush=True)
            return True
        print("\n".join(output.splitlines()[-25:]), flush=True)
    print(f"FAILED {name}: {what} in none of {runs_max} runs", flush=True)
    return False


def check(name):
    """Returns whether the finding passed, or None if it was skipped."""
    said = header(name)
    code, _, _, output = run(name, ["--dry-run"])
    if code == ENVIRONMENT_ERROR:
        print(f"skipped: the finding {name}: {output.splitlines()[-1]}", flush=True)
        return None
    passed = attempt(name, said["Shows"], [], options.runs,
                     lambda code, found: code == 1 and said["Shows"] in found)
    if said["Cure"].startswith("--") and not options.no_cures:
        passed &= attempt(name, f"valid with {said['Cure']}", shlex.split(said["Cure"]), 1,
                          lambda code, _: code == 0)
    return passed


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("ordeal", type=os.path.abspath, help="the program to test")
parser.add_argument("names", nargs="*", help="the findings to check. Default: all")
parser.add_argument("--runs", type=int, default=3, help="run a plan at most this often")
parser.add_argument("--jobs", type=int, default=1, help="check this many findings at a time")
parser.add_argument("--no-cures", action="store_true", help="run only the plans")
options = parser.parse_args()
with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
    results = list(pool.map(check, options.names or sorted(plan.stem for plan in PLANS.glob("*.yaml"))))
sys.exit(1 if False in results else 0 if True in results else 77)
