"""What `./test --due` asks of Git: a checkout of the last commit, and the changes since a result."""

import functools
import subprocess
from pathlib import Path

from table import NONE, TABLE, Refusal


class Repository:
    def __init__(self, root: Path) -> None:
        self.root = root
        head = self.git("rev-parse", "--short=10", "HEAD")
        if head is None or not (root / ".git").exists():
            raise Refusal("jobs run on a commit, and this folder is not a Git clone. Clone the repository, "
                          "or name the parts to run, as ./test --help shows.")
        self.head = head

    def git(self, *arguments: str) -> str | None:
        """The output, or None if Git fails."""
        done = subprocess.run(["git", *arguments], cwd=self.root, text=True, capture_output=True)
        return done.stdout.strip() if done.returncode == 0 else None

    @functools.cache
    def changes_since(self, commit: str) -> list[str] | None:
        """None if this clone lacks the commit. The table is not a source."""
        names = None if commit == NONE else self.git("diff", "--name-only", "--no-renames",
                                                     "--end-of-options", commit, self.head, "--")
        return None if names is None else [name for name in names.splitlines() if name != TABLE]

    def has_same_sources(self, commit: str) -> bool:
        return self.changes_since(commit) == []

    def has_changed(self, folders: list[str], commit: str) -> bool:
        names = self.changes_since(commit)
        prefixes = tuple(f"{folder}/" for folder in folders)
        return names is None or any(f"{name}/".startswith(prefixes) for name in names)

    def has_uncommitted_changes(self) -> bool:
        return bool(self.git("status", "--porcelain", "--", ".", f":!{TABLE}"))

    def commits_after(self, commit: str) -> list[str]:
        commits = self.git("rev-list", "--end-of-options", f"{commit}..{self.head}", "--")
        if commits is None:
            raise Refusal(f"Git does not know '{commit}'. Name a commit or a tag.")
        return commits.split()

    def check_out(self, folder: Path) -> None:
        """Keeps the folder's builds, and the times of unchanged files. Requires: nothing else uses it."""
        folder.mkdir(parents=True, exist_ok=True)
        for lock in folder.glob(".git/*.lock"):  # of a Git that was killed
            lock.unlink()
        for arguments in (["init", "-q"], ["fetch", "-q", "--update-shallow", str(self.root), "HEAD"],
                          ["checkout", "-q", "--force", "-B", "due", self.head], ["clean", "-qfd"]):
            # Named, so that neither GIT_DIR nor a damaged .git leads Git to the user's own files.
            subprocess.run(["git", "--git-dir=.git", "--work-tree=.", *arguments], cwd=folder, check=True)
