"""Runs Ordeal for the site's example reports, so that they always show what this version writes."""
import html
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import quote

PAGE = "examples.md"
FOLDER = "examples"


@dataclass
class Example:
    title: str
    text: str
    command: str
    exit_codes: tuple[int, ...]
    pages: dict[str, str]  # the words of a link -> the pattern of its file in the store


def examples(search_seconds: int) -> list[Example]:
    return [
        Example("The tour", "Four protocols meet the same five faults, here in the simulator.",
                "tour --env sim --seed 1", (0,),
                {"Read the comparison": "*/2*/comparison.html"}),
        Example("A stale read", "A Raft leader measures its lease on the wall clock, which jumps back.",
                "sim --plan plants/R9 --seed 1", (1,),
                {"Watch it in the player": "R9/2*/player.html", "Read the report": "R9/2*/report.html"}),
        Example("A valid run", "A Raft cluster stays linearizable under random faults.",
                "sim --plan quick --seed 1", (0,),
                {"Read the report": "quick/2*/report.html"}),
        Example("A search", "The search writes its own plans for a small key-value store that has a bug.",
                f"search --system pantry --for {search_seconds}s", (0, 1, 2),
                {"Read its page": "search/pantry/*/report.html"}),
        Example("An experiment", "Does a server collapse between 70 % and 71 % load?",
                "claims run cliff-at-71 --env sim", (0,),
                {"Read the report": "experiments/cliff-at-71/*/report.html"}),
    ]


def list_folders(store: Path) -> None:
    """A search's page links to the folders with a run's logs, which a web server need not list."""
    for folder in list(store.rglob("nodes")):
        files = sorted(str(file.relative_to(folder)) for file in folder.rglob("*") if file.is_file())
        items = "".join(f'<li><a href="{quote(file)}">{html.escape(file)}</a>' for file in files)
        page = f'<!DOCTYPE html><meta charset="utf-8"><title>{folder.name}</title><ul>{items}</ul>'
        (folder / "index.html").write_text(page, encoding="utf-8")


def run_all(ordeal: Path, store: Path, search_seconds: int) -> str:
    """Fills the store, and returns the Markdown page that links to it."""
    work = store.with_name("work")
    work.mkdir()
    page = "# Examples\n\nOrdeal wrote these pages while this site was built.\n"
    for example in examples(search_seconds):
        print(f"site: ordeal {example.command}", flush=True)
        done = subprocess.run([ordeal, *example.command.split()], cwd=work, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        if done.returncode not in example.exit_codes:
            sys.exit(f"{done.stdout}site: `ordeal {example.command}` ended with exit code {done.returncode}.")
        page += f"\n## {example.title}\n\n{example.text}\n\n```sh\nordeal {example.command}\n```\n\n"
        for words, pattern in example.pages.items():
            [file] = (work / "store").glob(pattern)
            path = quote(str(file.relative_to(work / "store")))
            page += f'- <a href="{FOLDER}/{path}{"#violation" * (file.name == "player.html")}">{words}</a>\n'
    shutil.move(work / "store", store)
    for link in [path for path in store.rglob("*") if path.is_symlink()]:
        link.unlink()
    list_folders(store)
    return page
