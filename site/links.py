"""Finds the dead links of a folder of HTML pages."""
import functools
import os
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit


class Page(HTMLParser):
    def __init__(self, path: Path) -> None:
        super().__init__()
        self.links: set[str] = set()
        self.anchors: set[str] = set()
        self.feed(path.read_text(encoding="utf-8"))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.links.update(value for name, value in attrs if value and name in ("href", "src"))
        self.anchors.update(value for name, value in attrs if value and name == "id")


def dead_links(root: Path) -> list[str]:
    """Links to other hosts are not followed."""
    read = functools.cache(Page)
    dead = []
    # The page for a missing file is served at any path, so its links are absolute.
    for path in sorted(set(root.rglob("*.html")) - {root / "404.html"}):
        for link in sorted(read(path).links):
            url = urlsplit(link)
            if url.scheme or url.netloc:
                continue
            target = Path(os.path.normpath(path.parent / unquote(url.path))) if url.path else path
            if target.is_dir():
                target /= "index.html"
            if not target.is_file() or not target.is_relative_to(root):
                dead.append(f"{path.relative_to(root)}: {link}: no such file")
            # In a player, the fragment is a step.
            elif url.fragment and target.suffix == ".html" and target.name != "player.html":
                if unquote(url.fragment) not in read(target).anchors:
                    dead.append(f"{path.relative_to(root)}: {link}: no such anchor")
    return dead
