"""Builds the web site, and uses it in headless Chromium. ORDEAL names the program."""
import functools
import http.server
import os
import shutil
import subprocess
import sys
import tempfile
import threading
import unittest
from pathlib import Path

import test_main

SOURCE = Path(__file__).resolve().parents[2]
sys.path += [str(SOURCE / "site"), str(SOURCE / "tests/controller/player")]
from browser import PROGRAM, Browser  # noqa: E402
from links import dead_links  # noqa: E402


def make(folder):
    command = [sys.executable, "-B", SOURCE / "site/make.py", os.environ["ORDEAL"], folder]
    return subprocess.run([*command, "--search-seconds", "5"], text=True, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT)


class QuietHandler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Site(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        work = Path(tempfile.mkdtemp())
        cls.addClassCleanup(shutil.rmtree, work, ignore_errors=True)
        cls.root = work / "the site"
        done = make(cls.root)
        assert done.returncode == 0, done.stdout
        handler = functools.partial(QuietHandler, directory=work)
        server = cls.enterClassContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        cls.addClassCleanup(server.shutdown)
        cls.url = f"http://127.0.0.1:{server.server_port}/the%20site/"
        cls.browser = Browser(work / "profile")
        cls.addClassCleanup(cls.browser.close)

    def follow(self, selector):
        self.browser.open(self.browser.evaluate(f"document.querySelector({selector!r}).href"))

    def test_the_search_finds_a_guide(self):
        self.browser.open(self.url)
        # The theme drops what is typed before it has read its index.
        self.browser.wait("document.querySelector('.md-search-result__meta').textContent.includes('Type to')")
        self.browser.click(".md-search__input")
        self.browser.call("Input.insertText", text="fencing token")
        self.browser.call("Input.dispatchKeyEvent", type="keyUp", key="n")
        result = '.md-search-result__link[href*="guides/locks.html"]'
        self.browser.wait(f"document.querySelector({result!r})")
        self.follow(result)
        self.assertIn("Locks", self.browser.text("h1"))

    def test_the_player_opens_at_the_violation_and_steps(self):
        self.browser.open(self.url + "examples.html")
        self.follow('a[href^="examples/"][href*="player.html"]')
        self.browser.wait("document.querySelector('#link').textContent")
        self.assertIn("Violation", self.browser.text("#story"))
        steps = []
        for key in "ArrowLeft", "ArrowLeft", "ArrowRight", "ArrowRight":
            self.browser.press(key)
            steps.append(int(self.browser.text("#link").split()[1]))
        self.assertTrue(steps[1] < steps[0] == steps[2] < steps[3], steps)
        self.assertIn("Violation", self.browser.text("#story"))

    def test_nothing_is_cut_off_on_the_front_page_or_in_the_comparison(self):
        cut_off = """[...document.querySelectorAll('html, pre > code, .md-typeset__scrollwrap, td')]
            .filter((each) => each.scrollWidth > each.clientWidth + 1).map((each) => each.innerText)"""
        [comparison] = self.root.rglob("comparison.html")
        for width in 400, 1366:
            self.browser.call("Emulation.setDeviceMetricsOverride", width=width, height=900,
                              deviceScaleFactor=1, mobile=False)
            for page in "index.html", comparison.relative_to(self.root):
                with self.subTest(width=width, page=page):
                    self.browser.open(f"{self.url}{page}")
                    self.assertEqual(self.browser.evaluate(cut_off), [])

    def test_it_has_the_lessons_without_their_solutions(self):
        self.assertTrue(list(self.root.glob("lessons/13-*/lesson.html")))
        self.assertEqual(list(self.root.glob("lessons/*/solution*")), [])


class Guards(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_dead_links_are_found(self):
        (self.folder / "empty").mkdir()
        links = ["a.html#top", "https://example.org/none", "a.html#none", "empty/", "none.html", "../a.html"]
        (self.folder / "a.html").write_text('<h1 id="top">' + "".join(f'<a href="{link}">' for link in links))
        self.assertCountEqual([line.split(": ")[1] for line in dead_links(self.folder)], links[2:])

    def test_a_folder_with_other_files_is_not_replaced(self):
        (self.folder / "mine.txt").touch()
        self.assertIn("Name a new folder", make(self.folder).stdout)
        self.assertTrue((self.folder / "mine.txt").exists())


if __name__ == "__main__":
    if not PROGRAM or not shutil.which("mkdocs"):
        print("skipped, because the site's test needs Chromium and MkDocs")
        sys.exit(77)
    test_main.main()
