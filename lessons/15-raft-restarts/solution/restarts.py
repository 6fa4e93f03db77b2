from node import Body
from replication import Replication


class Restarts(Replication):
    def start(self) -> None:
        super().start()
        if "raft" in self.disk:
            self.restore(self.disk["raft"])
            self.note(f"restarts in term {self.term} with the vote '{self.voted_for}'")
        self._saved = self.version()

    def persistent_state(self) -> Body:
        return {"term": self.term, "voted_for": self.voted_for, "log": self.log}

    def restore(self, state: Body) -> None:
        self.term, self.voted_for, self.log = state["term"], state["voted_for"], state["log"]

    def version(self) -> object:
        # Two logs that end in the same index and term are equal (section 5.3).
        return self.term, self.voted_for, self.last_log()

    def save(self) -> None:
        if self._saved != self.version():
            self.write("raft", self.persistent_state())
            self.sync()
            self._saved = self.version()

    def send(self, dest: str, body: Body) -> None:
        self.save()  # Every promise leaves through here.
        super().send(dest, body)


if __name__ == "__main__":
    Restarts().run()
