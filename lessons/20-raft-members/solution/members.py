import time
from typing import Optional

from node import Body
from restarts import Restarts

FIRST_MEMBERS = ["n1", "n2", "n3"]
MEMBERS_MIN = 2
ELECTION_TIMEOUT_MIN = 0.5


class Members(Restarts):
    def start(self) -> None:
        super().start()
        self._leader_heard_at: Optional[float] = None
        self.configure()

    def latest_configuration(self) -> tuple[int, list[str]]:
        for index in range(len(self.log) - 1, 0, -1):
            op = self.log[index]["op"]
            if op and op["type"] == "members":
                return index, op["members"]
        return 0, FIRST_MEMBERS

    def configure(self) -> None:
        """Must follow every change of the log that can add or delete a configuration."""
        self.members_index, self.members = self.latest_configuration()
        self.peers = [name for name in self.members if name != self.name]
        self.majority = len(self.members) // 2 + 1

    def is_retired(self) -> bool:
        # Dissertation 4.2.2: until its removal is committed, this node may be the only one that can win.
        return self.name not in self.members and self.members_index <= self.commit_index

    def accept_entries(self, request: Body) -> bool:
        self._leader_heard_at = time.monotonic()
        accepted = super().accept_entries(request)
        self.configure()
        return accepted

    def has_leader(self) -> bool:
        heard = self._leader_heard_at
        return self.role == "leader" or heard is not None and time.monotonic() - heard < ELECTION_TIMEOUT_MIN

    def on_request_vote(self, request: Body) -> None:
        if request["src"] in self.members or not self.has_leader():
            super().on_request_vote(request)

    def campaign(self) -> None:
        if not self.is_retired():
            super().campaign()

    def count_vote(self, reply: Body) -> None:
        self.votes.intersection_update(self.members)  # This drops the own vote of a removed candidate.
        super().count_vote(reply)

    def become_leader(self) -> None:
        self.log.append({"term": self.term, "op": None})
        super().become_leader()

    def appended(self, peer: str, request: Body, reply: Body) -> None:
        self.observe(reply["term"])
        if self.role != "leader" or not request["term"] == reply["term"] == self.term:
            return
        if not reply["success"]:
            super().appended(peer, request, reply)
            return
        stored = request["prev_log_index"] + len(request["entries"])
        self.match_index[peer] = max(self.match_index[peer], stored)
        self.next_index[peer] = self.match_index[peer] + 1
        self.count_copies()

    def count_copies(self) -> None:
        copies = self.match_index | {self.name: len(self.log) - 1}
        index = sorted(copies[name] for name in self.members)[-self.majority]
        if self.log[index]["term"] == self.term:
            self.commit(index)
        if self.is_retired():
            self.become("follower")

    def apply(self, op: Body) -> Body:
        return {} if op["type"] == "members" else super().apply(op)

    def may_change(self) -> bool:
        # Without this, an earlier leader's change that this log lacks could still win a later election.
        has_committed_own_entry = self.log[self.commit_index]["term"] == self.term
        is_last_change_committed = self.members_index <= self.commit_index
        return self.role == "leader" and has_committed_own_entry and is_last_change_committed

    def change(self, node: str, add: bool, request: Optional[Body]) -> int:
        """Starts a change, and returns 0 or the code of an error. `request` gets a reply at the commit."""
        if not self.may_change():
            return 11
        members = sorted(set(self.members) ^ {node})
        if add == (node in self.members) or len(members) < MEMBERS_MIN:
            return 22
        if request:
            self.waiting[len(self.log), self.term] = request
        self.next_index.setdefault(node, len(self.log))
        self.match_index.setdefault(node, 0)
        self.log.append({"term": self.term, "op": {"type": "members", "members": members}})
        self.configure()
        self.note(f"changes the members to {members}")
        self.send_heartbeats()
        return 0

    def on_add_member(self, request: Body) -> None:
        code = self.change(request["node"], request["type"] == "add_member", request)
        if code:
            self.reply(request, type="error", code=code)

    on_remove_member = on_add_member

    def change_and_serve(self, request: Body) -> None:
        node = f"n{request['to'] % 5 + 1}"
        self.change(node, node not in self.members, None)
        self.serve(request)

    on_cas = change_and_serve


if __name__ == "__main__":
    Members().run()
