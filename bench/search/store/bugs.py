"""The switches of the planted bugs, and the file that records their damage."""

NAMES = ("headless-segment", "torn-tail", "index-before-state", "early-compaction", "unfinished-install",
         "term-in-place", "segment-aside", "stale-ack", "stale-waiter")


class Bugs:
    def __init__(self, names: str, evidence: str) -> None:
        """`names` is `none`, `all`, or a list with commas."""
        self.names = set(NAMES) if names == "all" else set(names.split(",")) - {"none", ""}
        self.evidence = evidence
        if unknown := sorted(self.names - set(NAMES)):
            raise SystemExit(f"Unknown bug {unknown[0]}. Use none, all, or some of {','.join(NAMES)}.")

    def __contains__(self, name: str) -> bool:
        return name in self.names

    def record_damage(self, name: str) -> None:
        """Appends a line to the evidence file if the bug is on. The store never reads that file."""
        if name in self.names:
            with open(self.evidence, "a") as file:
                file.write(name + "\n")
