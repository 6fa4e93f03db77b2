from node import Body, Node


class Election(Node):
    """The next lab extends this class, and replaces the last four methods."""

    def start(self) -> None:
        self.role = "follower"
        self.term = 0
        self.voted_for = ""
        self.reset_timeout()

    def reset_timeout(self) -> None:
        """Rule 4. Use `set_timer`, `random` and `campaign`."""

    def observe(self, term: int) -> None:
        """Rule 2. Call it for every request and every reply."""

    def on_request_vote(self, request: Body) -> None:
        """Rule 3. Ask `is_up_to_date` too."""
        self.reply(request, term=self.term, vote_granted=False)

    def on_append_entries(self, request: Body) -> None:
        """Rules 2, 4 and 6. If the sender is the current leader, `accept_entries` gives the answer."""
        self.reply(request, term=self.term, success=False)

    def campaign(self) -> None:
        """Rules 5 and 6. Use `last_log` and `call`."""

    def become_leader(self) -> None:
        """Call it once for each election that this node wins."""

    def send_heartbeats(self) -> None:
        """Rule 7. Use `send_append` and `set_timer`. Cancel that timer when the node steps down."""

    def send_append(self, peer: str) -> None:
        """Sends one append_entries, and handles its reply."""

    def last_log(self) -> tuple[int, int]:
        """The term and the index of the last entry."""
        return 0, 0

    def accept_entries(self, request: Body) -> bool:
        return True

    def is_up_to_date(self, request: Body) -> bool:
        return True


if __name__ == "__main__":
    Election().run()
