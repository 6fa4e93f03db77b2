"""Every relative link and anchor in the repository's Markdown files has a target.

tests/package/packages_test.py applies the same rule to the Debian packages and the archive.
"""
import os
import pathlib
import re
import subprocess
import tempfile
import unittest
import urllib.parse

import test_main

ROOT = pathlib.Path(__file__).resolve().parents[2]
INLINE_LINK = re.compile(r"\]\(<?([^()\s>]+)>?(?:\s+\"[^\"]*\")?\)")
HTML_LINK = re.compile(r"""<(?:a|img|source)\b[^>]*\b(?:href|src|srcset)=["']([^"']+)""")
LINK_DEFINITION = re.compile(r"^ {0,3}\[[^\]]+\]:\s+<?([^\s>]+)")


def markdown_files():
    try:
        names = subprocess.run(["git", "-C", ROOT, "ls-files", "-z", "*.md"], capture_output=True, text=True,
                               check=True).stdout.split("\0")
    except (OSError, subprocess.CalledProcessError):
        names = []
    tracked = [ROOT / name for name in names if (ROOT / name).is_file()]
    if tracked:
        return tracked
    # A source archive has no Git index.
    found = []
    for folder, children, files in os.walk(ROOT):
        if pathlib.Path(folder) == ROOT:
            children[:] = [name for name in children if name not in ("build", "store") and name[0] != "."]
        found += [pathlib.Path(folder, name) for name in files if name.endswith(".md")]
    return found


def prose_lines(page):
    """Yields the number and text of each line outside fenced code blocks."""
    fenced = False
    for number, line in enumerate(page.read_text(encoding="utf-8-sig").splitlines(), 1):
        if line.lstrip().startswith("```"):
            fenced = not fenced
        elif not fenced:
            yield number, line


def anchors(page):
    """The anchors that GitHub makes from the headings. A repeated one gets the suffix -1, -2 and so on."""
    found = set()
    for _, line in prose_lines(page):
        heading = re.match(r"#{1,6} +(.*)", line)
        if heading:
            text = INLINE_LINK.sub("]", heading[1]).strip().lower()
            anchor = base = re.sub(r"[^\w\- ]", "", text).replace(" ", "-")
            repeats = 0
            while anchor in found:
                repeats += 1
                anchor = f"{base}-{repeats}"
            found.add(anchor)
    return found


def broken_links(page, root):
    """A target outside of `root` is missing on another machine."""
    for number, line in prose_lines(page):
        line = re.sub(r"`[^`]*`", "code", line)
        for link in INLINE_LINK.findall(line) + LINK_DEFINITION.findall(line) + HTML_LINK.findall(line):
            url = urllib.parse.urlsplit(link)
            if url.scheme or url.netloc:
                continue
            target = page.parent / urllib.parse.unquote(url.path) if url.path else page
            if not target.exists() or not target.resolve().is_relative_to(root.resolve()):
                yield f"{number}: {link}: no such file"
            elif url.fragment and target.suffix == ".md":
                if urllib.parse.unquote(url.fragment) not in anchors(target):
                    yield f"{number}: {link}: no such heading"


def all_broken_links(pages, root):
    return [f"{page.relative_to(root)}:{problem}" for page in pages for problem in broken_links(page, root)]


class Links(unittest.TestCase):
    def test_all_links_have_a_target(self):
        # The files of a release never change, so their links cannot be repaired.
        pages = [page for page in markdown_files() if "tests/stored/0." not in str(page)]
        self.assertIn(ROOT / "README.md", pages)
        if broken := all_broken_links(pages, ROOT):
            self.fail("broken links:\n" + "\n".join(broken))

    def test_reports_exactly_the_broken_links(self):
        lines = ["# 1. A `title`, again",
                 "# 1. A `title`, again",
                 "[ok](#1-a-title-again) [ok](page.md#1-a-title-again-1) [ok](https://example.org/none.md)",
                 "[bad](none.md) ![bad](none.png) `[code](none.md)`",
                 "[bad](page.md#comment)",
                 "[bad]: none.yaml",
                 "```",
                 "# comment [code](none.md)",
                 "```",
                 '<img src="none.svg"> [outside](..)']
        with tempfile.TemporaryDirectory() as folder:
            page = pathlib.Path(folder, "page.md")
            page.write_text("\n".join(lines))
            self.assertEqual(list(broken_links(page, page.parent)),
                             ["4: none.md: no such file", "4: none.png: no such file",
                              "5: page.md#comment: no such heading", "6: none.yaml: no such file",
                              "10: ..: no such file", "10: none.svg: no such file"])


if __name__ == "__main__":
    test_main.main()
