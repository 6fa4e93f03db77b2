#!/usr/bin/env python3
"""Rewrites the generated parts of docs/reference from `ordeal --help` and `ordeal list`.

A generated part stands between the lines `<!-- generated: KIND -->` and `<!-- end -->`. The kind `help` is
rewritten as a whole. Every other kind is a table with one row for each name that the program lists:

- The page chooses the columns. Those that the program does not fill are written by hand, and are kept.
- A page may spread one kind over several tables. A new row joins the table of the row that precedes it.
"""
import argparse
import dataclasses
import difflib
import pathlib
import re
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
BLOCK = re.compile(r"^<!-- generated: (.+) -->\n((?s:.*?))^<!-- end -->$", re.MULTILINE)
OF_PROTOCOLS = ", with "  # In `ordeal list events`, before the protocols that have the event.
# The table at the top of the page explains these for all commands.
USUAL_EXIT_CODES = re.compile(r", 254 bad arguments( or \w+)?, 255 internal error[a-z ]*")
Rows = dict[str, dict[str, str]]  # name -> column -> cell
Entries = list[tuple[str, str]]  # label and text


def markdown(text: str) -> str:
    """The program's text as Markdown that is safe in a table cell."""
    parts = text.split("`")
    for i in range(0, len(parts), 2):
        part = re.sub(r"([*<])", r"\\\1", parts[i])
        part = re.sub(r"(?<![\w-])--[a-z][a-z-]*", r"`\g<0>`", part)
        parts[i] = re.sub(r"\bdocs/([\w/-]+\.md)", r"[\1](../\1)", part)
    return "`".join(parts).replace("|", "\\|")


def sentence(text: str) -> str:
    return markdown(text[:1].upper() + text[1:] + ("" if text.endswith(".") else "."))


def code_list(names: str) -> str:
    return ", ".join(f"`{name}`" for name in names.split(", ") if name)


def table(columns: list[str], rows: list[list[str]]) -> str:
    lines = ["|" + "".join(f" {cell} |" if cell else " |" for cell in row) for row in [columns, *rows]]
    lines.insert(1, "|---" * len(columns) + "|")
    return "\n".join(lines) + "\n"


@dataclasses.dataclass
class Help:
    description: str
    usage: str
    footer: list[str] = dataclasses.field(default_factory=list)
    commands: Entries = dataclasses.field(default_factory=list)
    examples: Entries = dataclasses.field(default_factory=list)
    groups: dict[str, Entries] = dataclasses.field(default_factory=dict)  # of operands and flags


def parse_entries(lines: str) -> Entries:
    entries = []
    for entry in re.split(r"\n(?=  \S)", lines):
        label, *text = re.split(r"\s{2,}", entry.strip())
        entries.append((label, " ".join(text)))
    return entries


def parse_help(text: str) -> Help:
    head, *paragraphs = re.split(r"\n\n+", re.sub(r"(?m)^Manual: .*\n", "", text).strip())
    description, usage = head.split("\nUsage: ")
    parsed = Help(" ".join(description.split()), usage)
    for paragraph in paragraphs:
        if group := re.match(r"(\w[\w ]*):\n(?=  )", paragraph):
            entries = parse_entries(paragraph[group.end():])
            if group[1] == "Examples":
                parsed.examples = entries
            elif group[1] == "Positionals" or entries[0][0].startswith("-"):
                parsed.groups[group[1]] = [entry for entry in entries if entry[0] != "-h,--help"]
            else:
                parsed.commands += entries
        else:
            parsed.footer += [" ".join(part.split()) for part in re.split(r"\n(?=Exit codes)", paragraph)]
    return parsed


class Program:
    def __init__(self, path: pathlib.Path) -> None:
        self.path = path.resolve()

    def output(self, *words: str) -> str:
        return subprocess.check_output([str(self.path), *words], encoding="utf-8")

    def help(self, *command: str) -> Help:
        return parse_help(self.output(*command, "--help"))

    def listed(self, topic: str) -> dict[str, list[str]]:
        """For each name, the rest of its line and the indented lines below it."""
        text = re.sub(r"(?m)^Manual: .*\n", "", self.output("list", topic)).split("\n\n")[-1]
        entries = {}
        for entry in re.split(r"\n(?=\S)", text.strip()):
            name, rest = entry.split(maxsplit=1)
            entries[name] = [line.strip() for line in rest.splitlines()]
        return entries


def field(lines: list[str], label: str) -> str:
    return next((line[len(label) + 1:].strip() for line in lines if line.startswith(label + ":")), "")


def command_rows(program: Program) -> Rows:
    return {name: {"Command": f"[`{name}`](#ordeal-{name})", "Purpose": sentence(text)}
            for name, text in program.help().commands}


def fault_rows(program: Program) -> Rows:
    rows = {}
    for name, lines in program.listed("faults").items():
        where, _, shapes = lines[0].partition("  ")
        limited = dict(line.split(": ") for line in lines[1:])
        in_limited = ", ".join(limited.values()).split(", ")
        others = ", ".join(shape for shape in shapes.strip().split(", ") if shape not in in_limited)
        parts = [f"{label.capitalize()}: {code_list(names)}" for label, names in limited.items()]
        cell = ". ".join(part for part in [code_list(others), *parts] if part)
        rows[name] = {"Works": where.capitalize(), "Shapes": cell}
    return rows


def event_rows(program: Program) -> Rows:
    return {name: {"Works": lines[0].capitalize()} for name, lines in program.listed("events").items()
            if OF_PROTOCOLS not in lines[0]}


def protocol_event_rows(program: Program) -> Rows:
    events: dict[str, list[str]] = {}
    for name, lines in program.listed("events").items():
        for protocol in filter(None, lines[0].partition(OF_PROTOCOLS)[2].split(" or ")):
            events.setdefault(protocol, []).append(name)
    return {protocol: {"Events": code_list(", ".join(names))} for protocol, names in sorted(events.items())}


def model_rows(program: Program) -> Rows:
    return {name: {"Requirement": sentence(lines[0])} for name, lines in program.listed("models").items()}


def workload_rows(program: Program) -> Rows:
    return {name: {"Runs": sentence(lines[0])} for name, lines in program.listed("workloads").items()}


def protocol_rows(program: Program) -> Rows:
    return {name: {"Description": sentence(lines[0]), "Guarantee": sentence(field(lines, "guarantee")),
                   "Default workload": code_list(field(lines, "default workload").split(",")[0])}
            for name, lines in program.listed("protocols").items()}


def setting_rows(program: Program, protocol: str) -> Rows:
    text = "\n".join(program.listed("protocols")[protocol])
    settings = re.findall(r"^--([\w-]+): (.*)\ndefault: (.*?); allowed: (.*)", text, re.MULTILINE)
    return {name: {"Default": f"`{default}`", "Meaning": sentence(meaning), "Values": markdown(allowed)}
            for name, meaning, default, allowed in settings}


def bug_rows(program: Program) -> Rows:
    plans = program.listed("plans")
    rows = {}
    for name, lines in program.listed("bugs").items():
        links = [f"[{label}](../../plans/{plan}.yaml)"
                 for label, plan in (("plan", f"plants/{name}"), ("sim", f"plants/sim/{name}"))
                 if plan in plans]
        rows[name] = {"ID": name, "Bug": sentence(lines[0].split(": ", 1)[1]),
                      "Trigger": sentence(field(lines, "trigger")),
                      "Origin": markdown(field(lines, "origin")), "Plans": ", ".join(links)}
    return rows


TABLES = {"commands": command_rows, "faults": fault_rows, "events": event_rows, "models": model_rows,
          "workloads": workload_rows, "protocols": protocol_rows, "bugs": bug_rows,
          "protocol events": protocol_event_rows}


def flag_list(entries: Entries) -> str:
    lines = []
    for label, text in entries:
        names, space, value = label.partition(" ")
        lines.append(f"- `{names.replace(',', ', ')}{space}{value}`: {markdown(text)}\n")
    return "".join(lines)


def link(heading: str) -> str:
    return f"[{heading.removeprefix('ordeal ')}](#{heading.lower().replace(' ', '-')})"


def flag_names(entries: Entries) -> str:
    return ", ".join(f"`{label.split()[0].split(',')[-1]}`" for label, _ in entries)


def all_helps(program: Program, command: list[str]) -> dict[str, Help]:
    """The help of a command and of all commands below it, by their words."""
    helps = {" ".join(["ordeal", *command]): (shown := program.help(*command))}
    for name, _ in shown.commands:
        helps |= all_helps(program, [*command, name])
    return helps


class CommandPages:
    """Prints each flag once, under the first command that has it. Later commands refer to it there."""

    def __init__(self, program: Program) -> None:
        self.helps = all_helps(program, [])
        self.printed: dict[str, Entries] = {}  # by heading, as printed so far

    def is_taken_elsewhere(self, command: str, group: str) -> bool:
        """Whether another command has this heading, and only flags of this command under it."""
        entries = set(self.helps[command].groups[group])
        return any(name != command and group in other.groups and entries.issuperset(other.groups[group])
                   for name, other in self.helps.items())

    def references(self, entries: Entries) -> str:
        """A sentence that names those of the entries that were printed before."""
        parts = []
        for heading, printed in self.printed.items():
            taken = [entry for entry in printed if entry in entries]
            left_out = [entry for entry in printed if entry not in entries]
            if not taken:
                continue
            if heading.startswith("ordeal") or len(left_out) >= len(taken):
                parts.append(f"{flag_names(taken)} of {link(heading)}")
            else:
                parts.append(f"{link(heading)}{' except ' if left_out else ''}{flag_names(left_out)}")
        return f"Also: {'; '.join(parts)}.\n" if parts else ""

    def footer(self, command: str) -> list[str]:
        inherited = self.helps[command.rpartition(" ")[0]].footer + self.helps["ordeal"].footer
        parts = []
        for line in [line for line in self.helps[command].footer if line not in inherited]:
            first = next(name for name, other in self.helps.items() if line in other.footer)
            is_repeated = first != command and line.startswith("Exit codes")
            own = markdown(USUAL_EXIT_CODES.sub("", line))
            parts.append(f"Exit codes: as for {link(first)}.\n" if is_repeated else own + "\n")
        return parts

    def section(self, command: str) -> list[str]:
        shown = self.helps[command]
        references = self.references([entry for entries in shown.groups.values() for entry in entries])
        printed = {entry for entries in self.printed.values() for entry in entries}
        own: dict[str, Entries] = {command: []}
        for group, entries in shown.groups.items():
            heading = f"{group} flags"
            if group in ("Positionals", "Options") or heading in self.printed \
                    or not self.is_taken_elsewhere(command, group):
                heading = command
            own.setdefault(heading, []).extend(entry for entry in entries if entry not in printed)
        self.printed |= own
        parts = [f"## {command}\n"]
        if shown.description not in dict(self.helps["ordeal"].commands).values():  # Their table has it.
            parts.append(markdown(shown.description) + "\n")
        parts += [f"    {shown.usage}\n"] if "Positionals" in shown.groups else []
        parts += [flag_list(own[command])] if own[command] else []
        parts += [references] if references else []
        parts += self.footer(command)
        for heading, entries in own.items():
            parts += [f"### {heading}\n", flag_list(entries)] if heading != command and entries else []
        return parts

    def text(self) -> str:
        return "\n".join(part for command in list(self.helps)[1:] for part in self.section(command))


def fill_tables(blocks: list[str], rows: Rows) -> list[str]:
    """Rewrites all tables of one kind."""
    headers = []
    old = {}  # name -> the number of its table, and its cells
    for number, block in enumerate(blocks):
        header, _, *body = [[cell.strip() for cell in re.split(r"(?<!\\)\|", line)[1:-1]]
                            for line in block.strip().splitlines()]
        headers.append(header)
        for cells in body:
            old[re.sub(r"\]\(.*|[`\[]", "", cells[0])] = number, dict(zip(header, cells))
    filled: list[list[list[str]]] = [[] for _ in blocks]
    number = 0
    for name, known in rows.items():
        number, kept = old.get(name, (number, {headers[number][0]: f"`{name}`"}))
        filled[number].append([{**kept, **known}.get(column, "") for column in headers[number]])
    return [table(header, body) for header, body in zip(headers, filled)]


def generate(program: Program, kind: str, blocks: list[str]) -> list[str]:
    if kind == "help":
        return [CommandPages(program).text()]
    if kind.startswith("settings "):
        return fill_tables(blocks, setting_rows(program, kind.split()[1]))
    return fill_tables(blocks, TABLES[kind](program))


def rewrite(program: Program, page: str) -> str:
    old: dict[str, list[str]] = {}
    for kind, block in BLOCK.findall(page):
        old.setdefault(kind, []).append(block)
    new = {kind: generate(program, kind, blocks) for kind, blocks in old.items()}
    return BLOCK.sub(lambda at: f"<!-- generated: {at[1]} -->\n\n{new[at[1]].pop(0)}\n<!-- end -->", page)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--ordeal", type=pathlib.Path, default=ROOT / "build/dev/bin/ordeal",
                        help="Run this program. Default: build/dev/bin/ordeal.")
    parser.add_argument("--check", action="store_true",
                        help="Change nothing. Show the differences, and exit with 1 if there are any.")
    options = parser.parse_args()
    if not options.ordeal.is_file():
        parser.error(f"{options.ordeal} does not exist. Build it, or name the program with --ordeal.")
    program = Program(options.ordeal)
    pages = {path: path.read_text(encoding="utf-8") for path in sorted(ROOT.glob("docs/reference/*.md"))}
    kinds = {kind for page in pages.values() for kind, _ in BLOCK.findall(page)}
    settings = {f"settings {name}" for name in protocol_rows(program) if setting_rows(program, name)}
    if missing := sorted({"help", *TABLES, *settings} - kinds):
        sys.exit(f"No page in docs/reference has `<!-- generated: {missing[0]} -->`. Add that part.")
    stale = False
    for path, page in pages.items():
        name = str(path.relative_to(ROOT))
        if (new := rewrite(program, page)) == page:
            continue
        if options.check:
            stale = True
            sys.stdout.writelines(difflib.unified_diff(page.splitlines(True), new.splitlines(True), name,
                                                       "generated", n=0))
        else:
            path.write_text(new, encoding="utf-8")
            print(f"rewrote {name}")
    if stale:
        print("The reference is out of date. Run tests/docs/generate_reference.py.")
    return int(stale)


if __name__ == "__main__":
    sys.exit(main())
