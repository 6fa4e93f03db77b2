from election import Election  # yours: cp ../13/election.py .
from node import Body


class Replication(Election):
    def start(self) -> None:
        super().start()
        self.log: list[Body] = [{"term": 0, "op": None}]  # so that the first real entry has index 1
        self.commit_index = 0

    def last_log(self) -> tuple[int, int]:
        """The term and the index of the last entry."""
        raise NotImplementedError("last_log")

    def accept_entries(self, request: Body) -> bool:
        """Rules 1 and 2."""
        raise NotImplementedError("accept_entries")

    def is_up_to_date(self, request: Body) -> bool:
        """Rule 3."""
        raise NotImplementedError("is_up_to_date")

    def become_leader(self) -> None:
        """Set up what a leader knows about each follower first."""
        super().become_leader()

    def send_append(self, peer: str) -> None:
        """Rules 4 and 5."""

    def commit(self, index: int) -> None:
        """Rule 6."""

    def serve(self, request: Body) -> None:
        """Rules 4 and 7."""
        self.reply(request, type="error", code=11)

    on_read = on_write = on_cas = serve


if __name__ == "__main__":
    Replication().run()
