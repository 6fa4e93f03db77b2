"""A test of the tester: runs tiny stores, correct and broken, against the faults, and checks the verdicts.

Usage: tester_test.py [--sample] [PATTERN]

Each file in cases/ is a plan whose first comments state the expected result; see README.md. The environment
variable ORDEAL is the path of the program under test.
"""
import argparse
import concurrent.futures
import dataclasses
import os
import pathlib
import re
import runpy
import shlex
import shutil
import subprocess
import sys
import tempfile
import time

import test_main

HERE = pathlib.Path(__file__).resolve().parent
disagreements = runpy.run_path(HERE.parent / "support/check_again.py")["disagreements"]
SECONDS_MAX = 180
REFUSED = 254
NEEDS = {
    "root": lambda: os.geteuid() == 0,
    "ipv6": lambda: os.path.exists("/proc/net/if_inet6"),
    "loop": lambda: os.access("/dev/loop-control", os.W_OK) and shutil.which("mkfs.ext4") is not None,
}


@dataclasses.dataclass
class Case:
    name: str
    header: dict

    @staticmethod
    def read(file):
        header = {"expect": [], "says": [], "never says": [], "needs": [], "flags": [], "sample": [],
                  "wrapper": []}
        for word, text in re.findall(r"^# ([a-z ]+): (.*)$", file.read_text(), re.MULTILINE):
            if word not in header:
                sys.exit(f"{file}: unknown header '{word}'. Use one of: {', '.join(header)}")
            header[word].append(text)
        if len(header["expect"]) != 1:
            sys.exit(f"{file}: needs one line '# expect: VERDICT'")
        return Case(file.stem, header)

    def missing(self):
        needs = " ".join(self.header["needs"]).split()
        return [need for need in needs if not NEEDS.get(need, lambda: shutil.which(need))()]

    def problems(self, code, output):
        found = re.search(r"^verdict: (\w+)", output, re.MULTILINE)
        verdict = "refused" if code == REFUSED else found[1] if found else f"exit code {code}"
        expected = self.header["expect"][0].split(" or ")
        problems = [] if verdict in expected else [f"{verdict}, expected {' or '.join(expected)}"]
        problems += [f"does not say /{text}/" for text in self.header["says"] if not re.search(text, output)]
        return problems + [f"says /{text}/" for text in self.header["never says"] if re.search(text, output)]


def launch(arguments, folder, wrapper=()):
    """Runs `ordeal run` in the folder. The result's stdout has both outputs."""
    # Use this interpreter, because python3 on PATH may be a slow wrapper.
    path = os.path.dirname(sys.executable) + os.pathsep + os.environ["PATH"]
    # setpriv ends the run if this script is killed.
    command = ["setpriv", "--pdeathsig", "KILL", "timeout", "--foreground", "-k", "10", str(SECONDS_MAX),
               *wrapper, "setpriv", "--pdeathsig", "KILL", os.path.abspath(os.environ["ORDEAL"]), "run",
               "--verbose", *arguments]
    return subprocess.run(command, cwd=folder, env={**os.environ, "PATH": path}, stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace")


def run(case, folder):
    """Returns whether the case passed, and the text to print."""
    if case.missing():
        return True, f"skipped: {case.name} needs {' and '.join(case.missing())}"
    arguments = ["--plan", f"cases/{case.name}.yaml", "--store", f"store/{case.name}",
                 *shlex.split(" ".join(case.header["flags"]))]
    began = time.monotonic()
    result = launch(arguments, folder, shlex.split(" ".join(case.header["wrapper"])))
    problems = case.problems(result.returncode, result.stdout)
    problems += disagreements(pathlib.Path(folder, "store", case.name))
    if problems:
        return False, f"FAILED {case.name}: {'; '.join(problems)}\n{result.stdout}"
    return True, f"ok {case.name} ({time.monotonic() - began:.0f} s)"


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--sample", action="store_true", help="run only the cases with '# sample: yes'")
    parser.add_argument("--jobs", type=int, default=3, help="run this many cases at a time (default: 3)")
    parser.add_argument("pattern", nargs="?", default="", help="run only the cases whose name matches")
    options = parser.parse_args()
    cases = [Case.read(file) for file in sorted((HERE / "cases").glob("*.yaml"))]
    cases = [case for case in cases
             if re.search(options.pattern, case.name) and (case.header["sample"] or not options.sample)]
    if not cases:
        sys.exit("No case matches.")
    cases = test_main.shard_of(cases)
    passed = 0
    with tempfile.TemporaryDirectory() as top, concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        # Nodes may run as another user, who cannot read the source tree.
        os.chmod(top, 0o755)
        folder = shutil.copytree(HERE, f"{top}/tester")
        for good, text in pool.map(lambda case: run(case, folder), cases):
            print(text, flush=True)
            passed += good
    print(f"{len(cases) - passed} of {len(cases)} cases failed")
    if all(case.missing() for case in cases):
        return test_main.SKIPPED
    return 0 if passed == len(cases) else 1


if __name__ == "__main__":
    sys.exit(main())
