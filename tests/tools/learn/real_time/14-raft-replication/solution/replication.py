from election import Election
from node import Body

BATCH_MAX = 64


class Replication(Election):
    def start(self) -> None:
        super().start()
        self.log: list[Body] = [{"term": 0, "op": None}]
        self.commit_index = 0
        self.values: dict[int, int] = {}
        # By index and term, because another leader's entry can take the same index.
        self.waiting: dict[tuple[int, int], Body] = {}

    def last_log(self) -> tuple[int, int]:
        return self.log[-1]["term"], len(self.log) - 1

    def is_up_to_date(self, request: Body) -> bool:
        return (request["last_log_term"], request["last_log_index"]) >= self.last_log()

    def accept_entries(self, request: Body) -> bool:
        index = request["prev_log_index"]
        if index >= len(self.log) or self.log[index]["term"] != request["prev_log_term"]:
            return False
        for entry in request["entries"]:
            index += 1
            if index == len(self.log) or self.log[index]["term"] != entry["term"]:
                self.log[index:] = [entry]
        self.commit(min(request["leader_commit"], index))
        return True

    def become_leader(self) -> None:
        self.next_index = dict.fromkeys(self.peers, len(self.log))
        self.match_index = dict.fromkeys(self.peers, 0)
        super().become_leader()

    def send_append(self, peer: str) -> None:
        first = self.next_index[peer]
        request = {"type": "append_entries", "term": self.term, "prev_log_index": first - 1,
                   "prev_log_term": self.log[first - 1]["term"], "entries": self.log[first:first + BATCH_MAX],
                   "leader_commit": self.commit_index}
        self.call(peer, request, lambda reply: self.appended(peer, request, reply))

    def appended(self, peer: str, request: Body, reply: Body) -> None:
        self.observe(reply["term"])
        if self.role != "leader" or request["term"] != self.term:
            return
        if reply["success"]:
            stored = request["prev_log_index"] + len(request["entries"])
            self.match_index[peer] = max(self.match_index[peer], stored)
            self.next_index[peer] = self.match_index[peer] + 1
            index = sorted([len(self.log) - 1, *self.match_index.values()])[-self.majority]
            if self.log[index]["term"] == self.term:  # Figure 8
                self.commit(index)
        elif request["prev_log_index"] == self.next_index[peer] - 1 > self.match_index[peer]:
            self.next_index[peer] = max(self.match_index[peer] + 1, self.next_index[peer] - BATCH_MAX)
            self.send_append(peer)

    def commit(self, index: int) -> None:
        while self.commit_index < index:
            self.commit_index += 1
            entry = self.log[self.commit_index]
            self.note(f"{self.role} in term {self.term} applies entry {self.commit_index}")
            result = self.apply(entry["op"]) if entry["op"] else {}
            request = self.waiting.pop((self.commit_index, entry["term"]), None)
            if request:
                self.reply(request, **result)

    def apply(self, op: Body) -> Body:
        key = op["key"]
        if op["type"] == "write":
            self.values[key] = op["value"]
        elif key not in self.values:
            return {"type": "error", "code": 20}
        elif op["type"] == "read":
            return {"value": self.values[key]}
        elif self.values[key] != op["from"]:
            return {"type": "error", "code": 22}
        else:
            self.values[key] = op["to"]
        return {}

    def serve(self, request: Body) -> None:
        if self.role != "leader":
            self.reply(request, type="error", code=11)
            return
        self.waiting[len(self.log), self.term] = request
        op = {name: value for name, value in request.items() if name not in ("src", "msg_id")}
        self.log.append({"term": self.term, "op": op})
        self.send_heartbeats()

    on_read = on_write = on_cas = serve


if __name__ == "__main__":
    Replication().run()
