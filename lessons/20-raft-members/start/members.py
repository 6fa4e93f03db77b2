from typing import Optional

from node import Body
from restarts import Restarts  # yours: cp ../15/election.py ../15/replication.py ../15/restarts.py .

FIRST_MEMBERS = ["n1", "n2", "n3"]


class Members(Restarts):
    """Rules 2 and 3 concern each place where your files use `self.peers` or a majority. Edit them freely."""

    def start(self) -> None:
        super().start()
        self.configure()

    def configure(self) -> None:
        """Rule 1. Call it whenever the log may have gained or lost a configuration."""
        self.members = FIRST_MEMBERS

    def become_leader(self) -> None:
        """Rule 4."""
        super().become_leader()

    def change(self, node: str, add: bool, request: Optional[Body]) -> int:
        """Rules 5 and 6. Returns 0 or the code of an error. `request` gets a reply at the commit."""
        return 11

    def commit(self, index: int) -> None:
        """Rule 7."""
        super().commit(index)

    def campaign(self) -> None:
        """Rule 8."""
        super().campaign()

    def on_request_vote(self, request: Body) -> None:
        """Rules 9 and 10."""
        super().on_request_vote(request)

    def on_add_member(self, request: Body) -> None:
        code = self.change(request["node"], request["type"] == "add_member", request)
        if code:
            self.reply(request, type="error", code=code)

    on_remove_member = on_add_member

    def change_and_serve(self, request: Body) -> None:
        """This is how the search changes the members. Keep it."""
        node = f"n{request['to'] % 5 + 1}"
        self.change(node, node not in self.members, None)
        self.serve(request)

    on_cas = change_and_serve


if __name__ == "__main__":
    Members().run()
