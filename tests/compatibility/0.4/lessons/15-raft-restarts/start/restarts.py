import os
from pathlib import Path

from replication import Replication  # yours: cp ../14/election.py ../14/replication.py .


class Restarts(Replication):
    def start(self) -> None:
        """Load the file, if it exists."""
        super().start()
        self.file = Path(os.environ["ORDEAL_DATA"]) / "state.json"

    def save(self) -> None:
        """Rules 1 and 2. Nothing calls this yet."""


if __name__ == "__main__":
    Restarts().run()
