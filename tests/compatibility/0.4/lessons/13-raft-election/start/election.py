from node import Body, Node


class Election(Node):
    """The next lab extends this class, and replaces the last four methods."""

    def start(self) -> None:
        self.role = "follower"
        self.term = 0
        self.voted_for = ""
        self.every(0.01, self.check_timeout)
        self.every(0.1, self.send_heartbeats)

    def observe(self, term: int) -> None:
        """Rule 2. Call it for every request and every reply."""

    def on_request_vote(self, request: Body) -> None:
        """Rule 3. Ask `is_up_to_date` too."""
        self.reply(request, term=self.term, vote_granted=False)

    def on_append_entries(self, request: Body) -> None:
        """Rules 2, 4 and 6. If the sender is the current leader, `accept_entries` gives the answer."""
        self.reply(request, term=self.term, success=False)

    def check_timeout(self) -> None:
        """Rules 4 to 6. Use time.monotonic(), `last_log` and `call`."""

    def become_leader(self) -> None:
        """Call it once for each election that this node wins."""

    def send_heartbeats(self) -> None:
        """Rule 7. Use `send_append`."""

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
