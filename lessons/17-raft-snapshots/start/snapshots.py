from node import Body
from retries import Retries  # yours: cp ../16/{election,replication,restarts,retries}.py .


class Snapshots(Retries):
    """The class in log.py can take the place of the list `self.log`."""

    def commit(self, index: int) -> None:
        """Rules 1 and 2."""
        super().commit(index)

    def send_append(self, peer: str) -> None:
        """Rule 3."""
        super().send_append(peer)

    def on_install_snapshot(self, request: Body) -> None:
        """Rules 4 and 5."""
        self.reply(request, term=self.term)

    def accept_entries(self, request: Body) -> bool:
        """Rule 6."""
        return super().accept_entries(request)


if __name__ == "__main__":
    Snapshots().run()
