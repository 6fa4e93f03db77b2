"""Changes the staged Markdown pages, where MkDocs or a reader of the site needs more than GitHub does."""
import json
import re
from pathlib import Path

ITEM = re.compile(r"(\d+\.|[-*]) +")
CONCEPTS = "docs/concepts"
GLOSSARY_ROW = re.compile(r"(?m)^\| ([^|]+?) \| (.+) \|$")
EXAMPLE_SEEDS = {"{{seed}}": "1", "{{last_seed}}": "1000"}


def indent_lists(lines: list[str]) -> list[str]:
    """GitHub aligns an item's blocks with its text. MkDocs needs four spaces, or takes code for prose."""
    result: list[str] = []
    place = 0
    in_fence = False
    while place < len(lines):
        line = lines[place]
        place += 1
        in_fence ^= line.startswith("```")
        result.append(line)
        if in_fence or not (item := ITEM.match(line)):
            continue
        start = place
        while place < len(lines) and not lines[place][:item.end()].strip():
            place += 1
        body = indent_lists([each[item.end():] for each in lines[start:place]])
        result += ["    " + each if each else "" for each in body]
        # Without an empty line, the next item would join the last block of this one.
        if "" in body and body[-1]:
            result.append("")
    return result


def finish_lessons(stage: Path) -> None:
    """Makes the commands run as they stand, and links each lesson to the next."""
    lessons = sorted(stage.glob("lessons/*/lesson.md"))
    texts = [lesson.read_text(encoding="utf-8") for lesson in lessons]
    for place, (lesson, text) in enumerate(zip(lessons, texts)):
        if any(variable in text for variable in EXAMPLE_SEEDS):
            text += ("\nThe seeds on this page are examples. `ordeal learn check` needs your own, "
                     "which are in the `lesson.md` of your course.\n")
        for variable, example in EXAMPLE_SEEDS.items():
            text = text.replace(variable, example)
        if place + 1 < len(lessons):
            title = texts[place + 1].partition("\n")[0].removeprefix("# ")
            text += f"\n**Next:** [{title}](../{lessons[place + 1].parent.name}/lesson.md)\n"
        lesson.write_text(text + "\n[All lessons](../README.md)\n", encoding="utf-8")


def mark_glossary(stage: Path) -> list[dict[str, str]]:
    """Gives each term an anchor, and returns the terms as entries of the search index."""
    page = stage / f"{CONCEPTS}.md"
    before, heading, table = page.read_text(encoding="utf-8").partition("\n## Glossary\n")
    entries = []
    for term, meaning in GLOSSARY_ROW.findall(table)[1:]:
        anchor = "term-" + re.sub(r"\W+", "-", term).strip("-")
        table = table.replace(f"\n| {term} |", f'\n| <span id="{anchor}"></span>{term} |')
        entries.append({"location": f"{CONCEPTS}.html#{anchor}", "title": term.replace("`", ""),
                        "text": re.sub(r"`|\[|\]\(.*?\)", "", meaning)})
    page.write_text(before + heading + table, encoding="utf-8")
    return entries


def add_to_search(site: Path, entries: list[dict[str, str]]) -> None:
    """The search ranks a title far above a text, and MkDocs takes only headings for titles."""
    file = site / "search/search_index.json"
    index = json.loads(file.read_text(encoding="utf-8"))
    index["docs"] += entries
    file.write_text(json.dumps(index), encoding="utf-8")
