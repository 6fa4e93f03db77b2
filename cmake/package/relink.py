"""Makes the links of the installed Markdown pages fit the places where things were installed.

usage: relink.py FOLDER...

Each FOLDER holds files and folders from the top of the sources, under their own names. Every page in them is
written again from its source. A link to something installed then leads there. A link to anything else becomes
text that names the path in the sources.
"""
import os
import pathlib
import re
import sys
import urllib.parse

SOURCE = pathlib.Path(__file__).resolve().parents[2]
MOVED = {"grafana": "tools/serve/grafana"}  # installed name -> path in the sources

FENCE = r"(?P<fence>^[ \t]*```(?s:.*?)^[ \t]*```)"
CODE = r"`[^`]*`"
TEXT = rf"(?:{CODE}|[^\[\]`]|\[[^\[\]]*\])*"
INLINE = rf"!?\[(?P<text>{TEXT})\]\(<?(?P<url>[^()\s>]+)>?(?:\s+\"[^\"]*\")?\)"
DEFINITION = r"^ {0,3}\[(?P<label>[^\]]+)\]:[ \t]+<?(?P<defined>[^\s>]+).*\n?"
REFERENCE = rf"!?\[(?P<shown>(?:{CODE}|[^\[\]`])*)\](?:\[(?P<used>[^\]]*)\])?"
# Code comes first, so that nothing in it counts as a link.
MARKUP = re.compile("|".join([FENCE, CODE, INLINE, DEFINITION, REFERENCE]), re.MULTILINE)

Places = list[tuple[pathlib.Path, pathlib.Path]]  # a source, and where it is installed


def find_places(folders: list[pathlib.Path]) -> Places:
    pairs = [(SOURCE / MOVED.get(entry.name, entry.name), entry)
             for folder in folders for entry in sorted(folder.iterdir())]
    return [(source, entry) for source, entry in pairs if source.exists()]


class Page:
    def __init__(self, source: pathlib.Path, installed: pathlib.Path, places: Places) -> None:
        self.source = source
        self.installed = installed
        self.places = places
        self.markdown = source.read_text(encoding="utf-8")
        self.definitions = {found["label"].lower(): found["defined"]
                            for found in MARKUP.finditer(self.markdown) if found["label"]}

    def target(self, url: str) -> pathlib.Path:
        path = urllib.parse.unquote(urllib.parse.urlsplit(url).path)
        return pathlib.Path(os.path.normpath(self.source.parent / path))

    def installed_url(self, url: str) -> str | None:
        """None if the target is not installed."""
        parts = urllib.parse.urlsplit(url)
        if parts.scheme or parts.netloc or not parts.path:
            return url
        target = self.target(url)
        copies = [place / target.relative_to(source)
                  for source, place in self.places if target.is_relative_to(source)]
        paths = [os.path.relpath(copy, self.installed.parent) for copy in copies if copy.exists()]
        if not paths:
            return None
        path = urllib.parse.quote(min(paths, key=len)) + ("/" if parts.path.endswith("/") else "")
        return parts._replace(path=path).geturl()

    def plain(self, text: str, url: str) -> str:
        path = os.path.relpath(self.target(url), SOURCE)
        return f"`{path}`" if text.strip("`/") in (path, "") else f"{text} (`{path}`)"

    def replace(self, found: re.Match[str]) -> str:
        if found["url"]:
            text = MARKUP.sub(self.replace, found["text"])  # It may hold an image.
            if (url := self.installed_url(found["url"])) is None:
                return self.plain(text, found["url"])
            whole = found.string
            return (whole[found.start():found.start("text")] + text +
                    whole[found.end("text"):found.start("url")] + url + whole[found.end("url"):found.end()])
        if found["label"]:
            url = self.installed_url(found["defined"])
            return "" if url is None else f"[{found['label']}]: {url}\n"
        if found["shown"] is not None:
            url = self.definitions.get((found["used"] or found["shown"]).lower())
            if url is not None and self.installed_url(url) is None:
                return self.plain(found["shown"], url)
        return found[0]

    def write(self) -> None:
        text = MARKUP.sub(self.replace, self.markdown)
        if text != self.installed.read_text(encoding="utf-8"):
            self.installed.write_text(text, encoding="utf-8")


def relink(folders: list[pathlib.Path]) -> None:
    places = find_places(folders)
    for source, place in places:
        for page in [source, *source.rglob("*.md")]:
            installed = place / page.relative_to(source)
            if page.suffix == ".md" and installed.is_file() and not installed.is_symlink():
                Page(page, installed, places).write()


if __name__ == "__main__":
    if len(sys.argv) < 2 or not all(os.path.isdir(folder) for folder in sys.argv[1:]):
        sys.exit(__doc__)
    relink([pathlib.Path(folder).absolute() for folder in sys.argv[1:]])
