"""Builds the web site, and uses it in headless Chromium. ORDEAL names the program."""
import contextlib
import functools
import http.server
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import threading
import unittest
from pathlib import Path
from urllib.parse import unquote

import test_main

SOURCE = Path(__file__).resolve().parents[2]
sys.path += [str(SOURCE / "site"), str(SOURCE / "tests/controller/player")]
from browser import PROGRAM, Browser  # noqa: E402
from links import Page, dead_links  # noqa: E402

SPLIT_WORDS = r"""(() => {
  const split = [];
  for (const cell of document.querySelectorAll("th, td")) {
    const texts = document.createTreeWalker(cell, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
      for (const {0: word, index} of texts.currentNode.data.matchAll(/[\p{L}\p{N}_]{2,}/gu)) {
        const range = new Range();
        range.setStart(texts.currentNode, index);
        range.setEnd(texts.currentNode, index + word.length);
        if (new Set(Array.from(range.getClientRects(), (box) => box.top)).size > 1) split.push(word);
      }
    }
  }
  return split;
})()"""
# Loading each page of the manual is slow, so only its tables are put into the open one, in the theme's boxes.
SHOW_TABLES = """(async (url) => {
  const page = new DOMParser().parseFromString(await (await fetch(url)).text(), "text/html");
  const boxed = (table) =>
    `<div class="md-typeset__scrollwrap"><div class="md-typeset__table">${table.outerHTML}</div></div>`;
  const tables = Array.from(page.querySelectorAll("article table"), boxed);
  document.querySelector("article").innerHTML = tables.join("");
})"""
COMMAND = re.compile(r"(ordeal|cat|cp|grep|python3) ")
# These start real processes or hundreds of simulations.
SLOW_COMMAND = re.compile(r"ordeal (claims run|run|races|sim .*--seeds) ")


def make(folder):
    command = [sys.executable, "-B", SOURCE / "site/make.py", os.environ["ORDEAL"], folder]
    return subprocess.run([*command, "--search-seconds", "5"], text=True, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT)


class QuietHandler(http.server.SimpleHTTPRequestHandler):
    has_search = False  # Each page builds the search index anew, which takes most of its time.

    def do_GET(self):
        if not self.path.endswith("/search_index.json"):
            return super().do_GET()
        index = json.loads(Path(self.translate_path(self.path)).read_text())
        index["docs"] = index["docs"] if self.has_search else []
        self.send_response(200)
        self.end_headers()
        with contextlib.suppress(ConnectionError):  # The browser may have left the page.
            self.wfile.write(json.dumps(index).encode())

    def log_message(self, *_):
        pass


def start_lesson(ordeal, course, number):
    """Also brings the student's files along to the earlier labs from which this one copies."""
    for earlier in {command[len("cp ../"):][:2] for command in copies_of(number)}:
        if not (course / earlier).exists():
            start_lesson(ordeal, course, earlier)
            for command in copies_of(earlier):
                subprocess.run(command, shell=True, cwd=course / earlier, check=True)
    subprocess.run([ordeal, "learn", "start", str(int(number)), "--course", course, "--name", "Ada"],
                   check=True, stdout=subprocess.DEVNULL)


def copies_of(number):
    [lesson] = SOURCE.glob(f"lessons/{number}-*/lesson.md")
    return re.findall(r"(?m)^ {4,}(cp \.\./\d\d/.*)", lesson.read_text())


class BuiltSite(unittest.TestCase):
    maxDiff = None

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

    def copy_commands(self, page):
        """The lines of the page's code blocks that are commands."""
        self.browser.open(f"{self.url}{page.relative_to(self.root)}")
        lines = "\n".join(self.browser.texts("article pre > code")).splitlines()
        return [line for line in lines if COMMAND.match(line)]

    def run_lessons(self, slow, lessons="*"):
        """Runs the slow commands too, or only the others."""
        course = Path(self.enterContext(tempfile.TemporaryDirectory())) / "course"
        ordeal = Path(os.environ["ORDEAL"]).absolute()
        environment = os.environ | {"PATH": f"{ordeal.parent}:{os.environ['PATH']}"}
        pages = sorted(self.root.glob(f"lessons/{lessons}/lesson.html"))
        self.assertTrue(pages)
        for page in pages:
            number = page.parent.name[:2]
            source = (SOURCE / "lessons" / page.parent.name / "lesson.md").read_text()
            written = [line for line in re.findall(r"(?m)^ {4,}(.*)", source) if COMMAND.match(line)]
            commands = self.copy_commands(page)
            self.assertEqual(commands,
                             [line.replace("{{seed}}..{{last_seed}}", "1..1000") for line in written])
            start_lesson(ordeal, course, number)
            # This lesson asks for an edit before its first command.
            if number == "09":
                shutil.copytree(SOURCE / "lessons/09-client/solution", course / number, dirs_exist_ok=True)
            for command in commands:
                if not slow and SLOW_COMMAND.match(command):
                    break  # The later ones may need its files.
                done = subprocess.run(command, shell=True, cwd=course / number, env=environment, text=True,
                                      capture_output=True)
                # Many lessons show an invalid or a vacuous run, and grep may find nothing.
                allowed = (0, 1, 2) if command.startswith("ordeal") else (0, 1) if not done.stderr else (0,)
                with self.subTest(lesson=number, command=command):
                    self.assertIn(done.returncode, allowed, done.stdout + done.stderr)


class SlowLessons(BuiltSite):
    """Each lesson is a case, so that several jobs can share them."""


for lesson in sorted(SOURCE.glob("lessons/*/lesson.md")):
    setattr(SlowLessons, f"test_every_copied_command_of_lesson_{lesson.parent.name[:2]}_runs",
            functools.partialmethod(BuiltSite.run_lessons, slow=True, lessons=lesson.parent.name))


class Site(BuiltSite):
    def search(self, words):
        QuietHandler.has_search = True
        self.addCleanup(setattr, QuietHandler, "has_search", False)
        self.browser.open(self.url)
        # The theme drops what is typed before it has read its index.
        self.browser.wait("document.querySelector('.md-search-result__meta').textContent.includes('Type to')")
        self.browser.type(".md-search__input", words)
        self.browser.call("Input.dispatchKeyEvent", type="keyUp", key="n")

    def test_the_search_puts_a_definition_first(self):
        self.search("vacuous")
        self.browser.wait("document.querySelector('.md-search-result__link')")
        first = self.browser.evaluate("document.querySelector('.md-search-result__item').innerText")
        self.assertIn("The verdict for a run that found no violation", first)

    def test_the_search_finds_a_guide(self):
        self.search("fencing token")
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
        cut_off = """[...document.querySelectorAll('html, .md-typeset__scrollwrap, td')]
            .filter((each) => each.scrollWidth > each.clientWidth + 1).map((each) => each.innerText)"""
        [comparison] = self.root.rglob("comparison.html")
        for width in 400, 1366:
            self.browser.resize(width, 900)
            for page in "index.html", comparison.relative_to(self.root):
                with self.subTest(width=width, page=page):
                    self.browser.open(f"{self.url}{page}")
                    self.assertEqual(self.browser.evaluate(cut_off), [])

    def test_output_keeps_its_columns_on_a_phone(self):
        wrapped = """[...document.querySelectorAll('pre > code')].filter((code) => {
            const range = new Range();
            range.selectNodeContents(code);
            const rows = new Set(Array.from(range.getClientRects(), (box) => Math.round(box.top)));
            return rows.size > code.textContent.split('\\n').length;
        }).map((code) => code.textContent)"""
        self.browser.resize(400, 900)
        self.addCleanup(self.browser.resize, 1366, 900)
        for page in "index.html", "lessons/01-histories/lesson.html":
            self.browser.open(self.url + page)
            self.assertEqual(self.browser.evaluate(wrapped), [], page)

    def test_no_table_splits_a_word(self):
        self.addCleanup(self.browser.resize, 1366, 900)
        pages = [str(page.relative_to(self.root)) for page in sorted(self.root.rglob("*.html"))
                 if "<table" in page.read_text()]
        manual = [page for page in pages if not page.startswith("examples/")]
        linked = set(map(unquote, Page(self.root / "examples.html").links))
        examples = [page for page in pages if page.startswith("examples/") and page in linked]
        self.assertTrue(manual and examples)
        split = {}
        for width in 1366, 400:
            self.browser.resize(width, 900)
            self.browser.open(self.url + "docs/concepts.html")
            for page in manual + examples:
                if page in examples:
                    self.browser.open(self.url + page)
                else:
                    self.browser.evaluate(f"{SHOW_TABLES}({self.url + page!r})")
                if words := self.browser.evaluate(SPLIT_WORDS):
                    split[page, width] = words
        self.assertEqual(split, {})

    def test_copied_commands_are_those_of_the_lessons_and_run(self):
        self.run_lessons(slow=False)

    def test_a_lesson_leads_to_the_next(self):
        self.browser.open(self.url + "lessons/01-histories/lesson.html")
        self.follow("article a[href*='/02-']")
        self.assertIn("2. Unknown outcomes", self.browser.text("h1"))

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
