import json
import os
from pathlib import Path

from node import Body
from replication import Replication


class Restarts(Replication):
    def start(self) -> None:
        super().start()
        self.file = Path(os.environ["ORDEAL_DATA"]) / "state.json"
        if self.file.exists():
            self.term, self.voted_for, self.log = json.loads(self.file.read_text())
            self.note(f"restarts in term {self.term} with the vote '{self.voted_for}'")
        self.saved = self.version()

    def version(self) -> object:
        # Two logs that end in the same index and term are equal (section 5.3).
        return self.term, self.voted_for, self.last_log()

    def save(self) -> None:
        if self.saved != self.version():
            draft = self.file.with_suffix(".new")
            draft.write_text(json.dumps([self.term, self.voted_for, self.log]))
            draft.replace(self.file)  # A kill leaves the old file or the new one.
            self.saved = self.version()

    def send(self, dest: str, body: Body) -> None:
        self.save()  # Every promise leaves through here.
        super().send(dest, body)


if __name__ == "__main__":
    Restarts().run()
