"""The programs, the image, the CMake package and the folders of the releases agree on the version.

ORDEAL is the path of the program under test, and CMAKE that of cmake. packages_test.py compares
the names of the packages.
"""
import json
import os
import pathlib
import re
import shutil
import subprocess
import tarfile
import tempfile
import unittest

import test_main

SOURCE = pathlib.Path(__file__).resolve().parents[2]
RELEASES = [path.name for path in SOURCE.glob("tests/stored/[0-9]*.[0-9]*")]
ORDEAL = pathlib.Path(os.environ["ORDEAL"]).absolute()
BUILD = ORDEAL.parents[1]


def output(*command, **options):
    return subprocess.check_output(command, text=True, **options)


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))


class Version(Case):
    def setUp(self):
        super().setUp()
        line = output(ORDEAL, "--version")
        found = re.fullmatch(r"ordeal (\d+\.\d+\.\d+)(?: \(commit ([0-9a-f]{9,}(?:-dirty)?)\))?\n", line)
        self.assertTrue(found, line)
        self.version, self.commit = found[1], found[2] or ""

    def test_it_is_the_newest_stored_release_or_the_next(self):
        major, minor = max(tuple(map(int, name.split("."))) for name in RELEASES)
        self.assertIn(tuple(map(int, self.version.split(".")[:2])),
                      [(major, minor), (major, minor + 1), (major + 1, 0)])

    def test_every_program_prints_it(self):
        for name in ("node", "agent", "keeper", "supervisor", "verify"):
            program = ORDEAL.with_name(f"ordeal-{name}")
            self.assertEqual(output(program, "--version").split()[:2], [program.name, self.version])

    def test_a_stored_run_names_it(self):
        output(ORDEAL, "sim", "--plan", "quick", cwd=self.folder)
        versions = json.loads((self.folder / "store/latest/run.json").read_text())["versions"]
        self.assertEqual((versions["ordeal"], versions.get("commit", "")), (self.version, self.commit))

    def test_the_image_is_labelled_with_it(self):
        output(ORDEAL, "image", cwd=self.folder, stderr=subprocess.STDOUT)
        with tarfile.open(self.folder / "ordeal-image.tar") as image:
            labels = json.load(image.extractfile("config.json"))["config"]["Labels"]
        self.assertEqual(labels, {"org.opencontainers.image.version": self.version,
                                  "org.opencontainers.image.revision": self.commit})

    def test_the_cmake_package_has_it_and_serves_those_who_ask_for_an_earlier_one(self):
        shutil.copy(BUILD / "ordeal-checkers-config-version.cmake", self.folder)
        (self.folder / "ordeal-checkers-config.cmake").touch()
        script = self.folder / "find.cmake"
        for wanted, found in [*((name, self.version) for name in RELEASES), ("99", "")]:
            script.write_text(f"set(ordeal-checkers_DIR {self.folder})\n"
                              f"find_package(ordeal-checkers {wanted} CONFIG QUIET NO_DEFAULT_PATH)\n"
                              'message(STATUS "${ordeal-checkers_VERSION}")\n')
            self.assertEqual(output(os.environ["CMAKE"], "-P", script), f"-- {found}\n", wanted)


@unittest.skipUnless(shutil.which("git"), "git is not installed")
class Commit(Case):
    """os/version.cmake, on sources of the test's own."""

    def setUp(self):
        super().setUp()
        self.source = self.folder / "version.cc"
        (self.folder / "inner").mkdir()
        (self.folder / "inner/file").write_text("1")
        self.git("init")
        self.git("add", "inner")
        self.git("commit", "--message", "first")

    def git(self, *words):
        return output("git", "-c", "user.name=test", "-c", "user.email=test@example.org", *words,
                      cwd=self.folder, stderr=subprocess.DEVNULL).strip()

    def generate(self, sources):
        output(os.environ["CMAKE"], f"-DOUTPUT={self.source}", f"-DSOURCE_DIR={sources}", "-DVERSION=7.8.9",
               "-P", SOURCE / "os/version.cmake")
        return re.search(r'version_and_commit.*"(.*)"', self.source.read_text())[1]

    def test_it_is_the_hash_even_if_there_is_a_tag(self):
        self.git("tag", "--message", "v1", "v1")
        commit = self.git("rev-parse", "HEAD")[:9]
        self.assertEqual(self.generate(self.folder), f"7.8.9 (commit {commit})")
        (self.folder / "inner/file").write_text("2")
        self.assertEqual(self.generate(self.folder), f"7.8.9 (commit {commit}-dirty)")

    def test_sources_inside_another_work_tree_have_none(self):
        self.assertEqual(self.generate(self.folder / "inner"), "7.8.9")

    def test_the_same_commit_compiles_nothing(self):
        self.generate(self.folder)
        os.utime(self.source, (1, 1))
        self.generate(self.folder)
        self.assertEqual(self.source.stat().st_mtime, 1)


if __name__ == "__main__":
    test_main.main()
