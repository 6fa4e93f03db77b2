"""Makes the web site from the manual and from example runs, and fails if a link is dead."""
import argparse
import json
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import examples
import pages
from links import dead_links

SOURCE = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(SOURCE / "cmake/package"))
import relink  # type: ignore[import]  # noqa: E402

FILES = ["README.md", "CHANGELOG.md", "CONTRIBUTING.md", "THIRD_PARTY.md", "LICENSE", "docker/README.md",
         "k8s/README.md"]
MARK = ".ordeal-site"  # Only a folder with this file is replaced.
Navigation = list[dict[str, "str | Navigation"]]


class SitePage(relink.Page):
    def installed_url(self, url: str) -> str | None:
        """A site does not list folders, so a link to one leads to its README or becomes text."""
        if "://" not in url and (folder := self.target(url)).is_dir() and not url.startswith("#"):
            if not (folder / "README.md").exists():
                return None
            url = url.rstrip("/") + "/README.md"
        return super().installed_url(url)


def stage_pages(stage: Path) -> None:
    """The lessons' texts are part of the site, but their solutions are not."""
    shutil.copytree(SOURCE / "docs", stage / "docs", ignore=shutil.ignore_patterns("__pycache__"))
    lessons = [*SOURCE.glob("lessons/*.md"), *SOURCE.glob("lessons/*/lesson.md")]
    for file in [SOURCE / name for name in FILES] + lessons:
        copy = stage / file.relative_to(SOURCE)
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(file, copy)
    places = relink.find_places([stage])
    for page in stage.rglob("*.md"):
        SitePage(SOURCE / page.relative_to(stage), page, places).write()
        lines = pages.indent_lists(page.read_text(encoding="utf-8").split("\n"))
        page.write_text("\n".join(lines), encoding="utf-8")
    pages.finish_lessons(stage)


def navigation(stage: Path) -> Navigation:
    """Follows the tables of the manual's contents page."""
    sections: Navigation = [{"Ordeal": "README.md"}, {"Examples": examples.PAGE}]
    for section in (stage / "docs/README.md").read_text(encoding="utf-8").split("\n## ")[1:]:
        links: Navigation = [{title: str((stage / "docs" / path).resolve().relative_to(stage))}
                             for title, path in re.findall(r"(?m)^\| \[(.+?)\]\((.+?\.md)\)", section)]
        sections.append({section.partition("\n")[0]: links})
    return sections


def make_site(ordeal: Path, work: Path, search_seconds: int) -> Path:
    stage, site, runs = work / "pages", work / "site", work / "runs"
    stage_pages(stage)
    terms = pages.mark_glossary(stage)
    shutil.copy(SOURCE / "site/site.css", stage)
    (stage / examples.PAGE).write_text(examples.run_all(ordeal, runs, search_seconds), encoding="utf-8")
    added = {"docs_dir": str(stage), "site_dir": str(site), "nav": navigation(stage)}
    settings = (SOURCE / "site/mkdocs.yml").read_text(encoding="utf-8")
    settings += "".join(f"{key}: {json.dumps(value)}\n" for key, value in added.items())
    (work / "mkdocs.yml").write_text(settings, encoding="utf-8")
    if not shutil.which("mkdocs"):
        sys.exit("site: mkdocs is not installed. Install mkdocs and mkdocs-material.")
    if subprocess.run(["mkdocs", "build", "--quiet", "--config-file", work / "mkdocs.yml"]).returncode != 0:
        sys.exit("site: mkdocs failed. See its output above.")
    pages.add_to_search(site, terms)
    shutil.move(runs, site / examples.FOLDER)
    (site / MARK).touch()
    return site


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("ordeal", type=Path, help="the program that makes the examples")
    parser.add_argument("folder", type=Path, help="where the site goes")
    parser.add_argument("--search-seconds", type=int, default=180, help="how long the example search runs")
    options = parser.parse_args()
    folder = options.folder.resolve()
    if folder.exists() and not (folder / MARK).exists() and (not folder.is_dir() or any(folder.iterdir())):
        sys.exit(f"site: {folder} holds something other than a site. Name a new folder.")
    if not (ordeal := shutil.which(options.ordeal)):
        sys.exit(f"site: {options.ordeal} is not a program. Set ORDEAL to the path of `ordeal`.")
    with tempfile.TemporaryDirectory() as work:
        site = make_site(Path(ordeal).absolute(), Path(work).resolve(), options.search_seconds)
        if dead := dead_links(site):
            sys.exit("site: these links are dead:\n" + "\n".join(dead))
        shutil.rmtree(folder, ignore_errors=True)
        folder.parent.mkdir(parents=True, exist_ok=True)
        shutil.move(site, folder)
    print(f"The site is in {folder}. To read and search it: python3 -m http.server -b 127.0.0.1 -d {folder}")


if __name__ == "__main__":
    main()
