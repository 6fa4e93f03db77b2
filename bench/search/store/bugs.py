"""The switches of the planted bugs, and the files that record their damage."""
import os
from contextlib import suppress

TUNING = ("headless-segment", "torn-tail", "index-before-state", "early-compaction", "unfinished-install",
          "term-in-place", "segment-aside", "stale-ack", "stale-waiter", "late-request", "short-snapshot",
          "wall-lease", "forgotten-answer", "leaked-quota")
HELD_OUT = ("late-vote", "refused-write", "failed-install", "negative-duration", "expired-session",
            "inherited-retry", "lost-grant")
LATE = ("late-append", "late-snapshot", "compacted-append")
NAMES = TUNING + HELD_OUT + LATE
GROUPS = {"all": NAMES, "tuning": TUNING, "late": LATE, "none": (), "": ()}
STUCK_S = 4  # A node that a bug has kept from serving for this long counts as damaged.


def parse(text: str) -> set[str]:
    """Reads a list of bugs and groups, with commas. A leading `-` switches one off."""
    names: set[str] = set()
    for word in text.split(","):
        name = word.removeprefix("-")
        if name not in NAMES and name not in GROUPS:
            raise SystemExit(f"Unknown bug {name}. Use none, all, tuning, late, or some of "
                             f"{','.join(TUNING)}.")
        chosen = set(GROUPS.get(name, [name]))
        names = names | chosen if name == word else names - chosen
    return names


class Bugs:
    def __init__(self, names: str, evidence: str) -> None:
        self.names, self.evidence = parse(names), evidence

    def __contains__(self, name: str) -> bool:
        return name in self.names

    def record_damage(self, name: str) -> None:
        """Appends a line to the evidence file if the bug is on. The store never reads that file."""
        self._append(name, self.evidence, name)

    def note(self, name: str, subject: str) -> None:
        """Remembers a mistake whose damage comes after a restart. Notes decide nothing but evidence."""
        self._append(name, self.evidence + ".notes", f"{name} {subject}")

    def has_note(self, name: str, subject: str) -> bool:
        if name in self.names:
            with suppress(OSError), open(self.evidence + ".notes") as file:
                return f"{name} {subject}\n" in file
        return False

    def _append(self, name: str, path: str, line: str) -> None:
        if name in self.names and self.evidence != os.devnull:
            with open(path, "a") as file:
                file.write(line + "\n")
