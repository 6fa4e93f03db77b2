"""What cmake/package/make wrote to the folder PACKAGES: versions, links, manual pages and completion."""
import gzip
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

import test_main

SOURCE = pathlib.Path(__file__).resolve().parents[2]
PACKAGES = pathlib.Path(os.environ["PACKAGES"])
sys.path.insert(0, str(SOURCE / "tests/docs"))
from links_test import all_broken_links  # noqa: E402


def output(*command):
    return subprocess.check_output(command, text=True)


class Unpacked:
    """`root` holds all files, `prefix` holds bin/, and `manual` holds docs/."""

    @classmethod
    def make_root(cls):
        return pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))

    def version(self):
        return output(self.prefix / "bin/ordeal", "--version").split()[1]

    def test_no_link_is_dead(self):
        pages = list(self.root.rglob("*.md"))
        self.assertIn(self.manual / "docs/install.md", pages)
        if broken := all_broken_links(pages, self.root):
            self.fail("broken links:\n" + "\n".join(broken))

    def test_the_changelog_has_this_release(self):
        self.assertIn(f"\n## {self.version()}\n", (self.manual / "CHANGELOG.md").read_text())

    def test_links_to_installed_files_are_still_links(self):
        page = self.manual / "docs/reference/commands.md"
        lessons = re.search(r"\]\(([^)]*lessons/README.md)\)", page.read_text())[1]
        self.assertTrue((page.parent / lessons).samefile(self.prefix / "share/ordeal/lessons/README.md"))

    def test_no_link_is_dead_in_the_copies_that_a_student_gets(self):
        course = self.root / "course"
        self.addCleanup(shutil.rmtree, course)
        linking = [page for page in (self.prefix / "share/ordeal/lessons").glob("*/lesson.md")
                   if "doc" in "".join(re.findall(r"\]\(\.\./[^)]*", page.read_text()))]
        self.assertTrue(linking)
        output(self.prefix / "bin/ordeal", "learn", "start", linking[0].parent.name[:2], "--course", course)
        self.assertEqual(all_broken_links(course.glob("*/lesson.md"), self.root), [])

    def test_every_command_has_a_manual_page(self):
        reference = (SOURCE / "docs/reference/commands.md").read_text()
        commands = re.findall(r"(?m)^#+ (ordeal[ -].*)", reference)
        self.assertIn("ordeal claims run", commands)
        for command in ["ordeal", *commands]:
            name = command.replace(" ", "-")
            page = gzip.decompress((self.prefix / f"share/man/man1/{name}.1.gz").read_bytes()).decode()
            self.assertRegex(page, rf'(?m)^\.TH {name.upper()} .*"Ordeal {re.escape(self.version())}"')
            self.assertRegex(page, rf"(?m)^\.SH NAME\n{name} \\- \S+ \S+")
            self.assertNotIn(str(SOURCE).replace("-", "\\-"), page)

    def test_each_shell_has_its_completion(self):
        for shell, path in (("bash", "bash-completion/completions/ordeal"),
                            ("zsh", "zsh/vendor-completions/_ordeal"),
                            ("fish", "fish/vendor_completions.d/ordeal.fish")):
            self.assertEqual((self.prefix / "share" / path).read_text(),
                             (SOURCE / f"cmake/package/completion.{shell}").read_text())
        self.assertEqual(output(self.prefix / "bin/ordeal", "__complete", "claims", "run", "pick-t"),
                         "words\npick-two\n")


class Archive(Unpacked, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        (cls.file,) = PACKAGES.glob("*.tar.gz")
        cls.root = cls.prefix = cls.manual = cls.make_root()
        output("tar", "-C", cls.root, "--strip-components=1", "-xzf", cls.file)

    def test_its_name_has_the_version_of_the_program(self):
        self.assertRegex(self.file.name, rf"^ordeal-{re.escape(self.version())}\+")


class Debian(Unpacked, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.files = sorted(PACKAGES.glob("*.deb"))
        cls.root = cls.make_root()
        cls.prefix = cls.root / "usr"
        cls.manual = cls.prefix / "share/doc/ordeal"
        for file in cls.files:
            output("dpkg-deb", "--extract", file, cls.root)

    def test_all_have_the_version_of_the_program_and_upgrade_older_packages(self):
        self.assertEqual([file.name.split("_")[0] for file in self.files],
                         ["libordeal-checkers-dev", "libordeal-checkers1", "ordeal"])
        for file in self.files:
            version = output("dpkg-deb", "--field", file, "Version").strip()
            self.assertEqual(file.name.split("_")[1], version)
            self.assertEqual(version.split("+")[0], self.version())
            # Even one whose clock was wrong.
            output("dpkg", "--compare-versions", version, "gt", "0.1.0+99991231.235959.local")


if __name__ == "__main__":
    test_main.main()
