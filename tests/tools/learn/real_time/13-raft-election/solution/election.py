import random
import time

from node import Body, Node


class Election(Node):
    def start(self) -> None:
        self.role = "follower"
        self.term = 0
        self.voted_for = ""
        self.votes: set[str] = set()
        self.majority = (len(self.peers) + 1) // 2 + 1
        self.reset_timeout()
        self.every(0.01, self.check_timeout)
        self.every(0.1, self.send_heartbeats)

    def reset_timeout(self) -> None:
        self.deadline = time.monotonic() + random.uniform(0.5, 1.0)

    def become(self, role: str) -> None:
        self.role = role
        self.note(f"{role} in term {self.term}")

    def observe(self, term: int) -> None:
        if term > self.term:
            self.term, self.voted_for = term, ""
            self.become("follower")

    def on_request_vote(self, request: Body) -> None:
        self.observe(request["term"])
        is_free = self.voted_for in ("", request["src"])
        granted = request["term"] == self.term and is_free and self.is_up_to_date(request)
        if granted:
            self.voted_for = request["src"]
            self.note(f"votes for {self.voted_for} in term {self.term}")
            self.reset_timeout()
        self.reply(request, term=self.term, vote_granted=granted)

    def on_append_entries(self, request: Body) -> None:
        self.observe(request["term"])
        is_current = request["term"] == self.term
        if is_current:
            self.reset_timeout()
            if self.role != "follower":
                self.become("follower")
        self.reply(request, term=self.term, success=is_current and self.accept_entries(request))

    def check_timeout(self) -> None:
        if self.role == "leader":
            self.reset_timeout()  # so that it does not campaign the moment it is deposed
        elif time.monotonic() >= self.deadline:
            self.campaign()

    def campaign(self) -> None:
        self.term += 1
        self.voted_for = self.name
        self.votes = {self.name}
        self.become("candidate")
        self.reset_timeout()
        term, index = self.last_log()
        request = {"type": "request_vote", "term": self.term, "last_log_index": index, "last_log_term": term}
        for peer in self.peers:
            self.call(peer, request, self.count_vote)

    def count_vote(self, reply: Body) -> None:
        self.observe(reply["term"])
        if self.role == "candidate" and reply["term"] == self.term and reply["vote_granted"]:
            self.votes.add(reply["src"])
            if len(self.votes) >= self.majority:
                self.become_leader()

    def become_leader(self) -> None:
        self.become("leader")
        self.send_heartbeats()

    def send_heartbeats(self) -> None:
        if self.role == "leader":
            for peer in self.peers:
                self.send_append(peer)

    def send_append(self, peer: str) -> None:
        request = {"type": "append_entries", "term": self.term, "prev_log_index": 0, "prev_log_term": 0,
                   "entries": [], "leader_commit": 0}
        self.call(peer, request, lambda reply: self.observe(reply["term"]))

    def is_up_to_date(self, request: Body) -> bool:
        return True

    def accept_entries(self, request: Body) -> bool:
        return True

    def last_log(self) -> tuple[int, int]:
        return 0, 0


if __name__ == "__main__":
    Election().run()
