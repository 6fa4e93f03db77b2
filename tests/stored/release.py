"""What the tests on stored data share. Other folders of tests have a link to this file.

The environment variable ORDEAL is the path of the program under test.
"""
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
import urllib.request
from xml.etree import ElementTree

STORED = pathlib.Path(__file__).resolve().parent
# Two later commits report the version of 0.4, so their folders are inside it.
RELEASES = sorted([*STORED.glob("[0-9]*.[0-9]*"), *STORED.glob("[0-9]*.[0-9]*/" + "[0-9a-f]" * 8)])
ORDEAL = pathlib.Path(os.environ["ORDEAL"]).absolute()
BAD_ARGUMENTS = 254
# Use this interpreter, because python3 on PATH may be a slow wrapper.
ENVIRONMENT = {**os.environ, "PATH": os.path.dirname(sys.executable) + os.pathsep + os.environ["PATH"]}
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))
# These are what a reader takes from a result. Times, paths and the checkers' longer explanations may change.
FINDINGS = re.compile(r"\.(format|command|name|seed|verdict|exit_code|summary|headline|checker|vacuous"
                      r"|(violation|operations|faults)\.\w+|details\.(seeds|failed|unknown))(\.\d+)?$")
# The members of these depend on what happened in a run, so a new run may lack them.
BY_CHANCE = re.compile(r"\.findings\.\d+\.(details|witnesses)\.")


def get(url):
    with DIRECT.open(url, timeout=100) as answer:
        return answer.read().decode()


def read_json(file):
    return json.loads(file.read_text())


def rows(file):
    """Returns the words of each line that is not a comment."""
    return [line.split() for line in file.read_text().splitlines() if not line.startswith("#")]


def read_until(process, pattern):
    said = ""
    for line in process.stdout:
        said += line
        if found := re.search(pattern, line):
            return found
    raise AssertionError(f"{process.args} ended without printing {pattern!r}:\n{said}")


def members(value, path=""):
    """Maps paths such as .results.0.verdict to their values."""
    found = {path: value}
    inner = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for name, member in inner:
        found.update(members(member, f"{path}.{name}"))
    return found


def plain_values(value):
    return {path: one for path, one in members(value).items() if not isinstance(one, (dict, list))}


def with_short_times(value):
    """A sentence of an earlier release says 10.000000s for 10.000 s."""
    return re.sub(r"\b(\d+\.\d{3})\d{3}s\b", r"\1 s", value) if isinstance(value, str) else value


def fields(found):
    """Pairs of a path, with * for each index, and a type. A member that is null has only its path."""
    pairs = set()
    for path, value in found.items():
        path = re.sub(r"\.\d+\b", ".*", path)
        pairs.add((path, ""))
        if value is not None:
            pairs.add((path, "float" if type(value) is int else type(value).__name__))
    return pairs


def xml_fields(element, path=""):
    path += "/" + element.tag
    found = {path, *(f"{path}@{name}" for name in element.attrib)}
    if (element.text or "").strip():
        found.add(path + "/text()")
    return found.union(*(xml_fields(child, path) for child in element))


def xml_outcomes(root):
    """Leaves out the cases of a run's rounds, which the files of earlier releases lack."""
    return [(case.get("name"), [child.tag for child in case if child.tag in ("failure", "error")])
            for case in root.iter("testcase") if not case.get("classname").endswith(".rounds")]


def violations(verdict):
    return {(one["checker"], one.get("anomaly")) for one in verdict["findings"]
            if one["verdict"] == "invalid"}


class OnCopy(unittest.TestCase):
    """Each test works in a copy of the stored data, because programs may write to it."""

    maxDiff = None
    release = "."

    def setUp(self):
        self.top = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.folder = self.top / self.release
        shutil.copytree(STORED / self.release, self.folder, symlinks=True, dirs_exist_ok=True)

    def each(self, pattern, least):
        """Returns all matches in the copy. `least` keeps a test from passing because its data was lost."""
        found = sorted(path.relative_to(self.top) for path in self.top.glob(pattern))
        self.assertGreaterEqual(len(found), least)
        return found

    def ordeal(self, *arguments, exit_code=0):
        """Any exit code is accepted if `exit_code` is None."""
        finished = subprocess.run([ORDEAL, *arguments], cwd=self.folder, env=ENVIRONMENT, timeout=200,
                                  stdin=subprocess.DEVNULL, capture_output=True, text=True)
        if exit_code is not None:
            self.assertEqual(finished.returncode, exit_code, finished.stdout + finished.stderr)
        return finished

    def report(self, *arguments):
        """Runs a command with its outputs for programs, as `assert_output` needs them."""
        return self.ordeal(*arguments, "--json", "--junit", "junit.xml", exit_code=None)

    def start(self, *arguments):
        process = self.enterContext(subprocess.Popen(
            [ORDEAL, *arguments], cwd=self.folder, env=ENVIRONMENT, stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        self.addCleanup(process.terminate)
        return process

    def serve(self, store):
        """Returns the server's URL, which ends with a slash."""
        server = self.start("serve", "--store", store, "--port", "0")
        return read_until(server, r"http://127\.0\.0\.1:\d+")[0] + "/"

    def assert_values_kept(self, old, new):
        self.assertTrue(old)
        found = {path: new.get(path, "is missing") for path in old}
        self.assertEqual({path: (old[path], now) for path, now in found.items() if now != old[path]}, {})

    def assert_xml_kept(self, old_file, new_file, same_cases=True):
        old, new = (ElementTree.parse(file).getroot() for file in (old_file, new_file))
        self.assertEqual(xml_fields(old) - xml_fields(new), set())
        if same_cases:
            self.assertEqual(xml_outcomes(new), xml_outcomes(old))

    def assert_output(self, expected, finished, same_findings=True, reworded=(), worded=with_short_times):
        """`expected` is the path of the files .json and .xml, without the suffix."""
        old = read_json(expected.with_suffix(".json"))
        self.assertEqual(finished.returncode, old["exit_code"], finished.stderr)
        new = json.loads(finished.stdout)
        wanted = {path: one for path, one in members(old).items()
                  if same_findings or not BY_CHANCE.search(path)}
        self.assertEqual(fields(wanted) - fields(members(new)), set())
        self.assert_xml_kept(expected.with_suffix(".xml"), self.folder / "junit.xml", same_findings)
        if same_findings:
            findings = {path: worded(one) for path, one in plain_values(old).items()
                        if FINDINGS.search(path) and path not in reworded}
            self.assert_values_kept(findings, plain_values(new))
