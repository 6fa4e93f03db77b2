"""Other correct programs for the labs, as edits of the solutions. Each old text occurs once."""

NO_OP = ("super().become_leader()",
         'self.log.append({"term": self.term, "op": None}); super().become_leader()')

READ_INDEX = '''\
        if self.log[self.commit_index]["term"] != self.term:
            return self.reply(request, type="error", code=11)
        if request["type"] == "read":
            term, heard = self.term, {self.name}
            def confirm(reply):
                self.observe(reply["term"])
                if self.term == term and reply["src"] not in heard:
                    heard.add(reply["src"])
                    if len(heard) == self.majority:
                        self.reply(request, **self.apply(request))
            for peer in self.peers:
                self.call(peer, {"type": "append_entries", "term": term, "prev_log_index": 0,
                                 "prev_log_term": 0, "entries": [], "leader_commit": 0}, confirm)
            return
'''

FORWARD = '''\
            def relay(reply):
                self.reply(request, **{k: v for k, v in reply.items() if k in ("type", "code", "value")})
            if request["src"][0] == "c" and request["type"] == "read" and self.voted_for in self.peers:
                return self.call(self.voted_for, {"type": "read", "key": request["key"]}, relay)
'''
REFUSE = '            self.reply(request, type="error", code=11)'

# The leader syncs at each heartbeat, and counts its own copy only from then on.
LATE_SYNC = [
    ("            self.sync()\n", '            self.role == "leader" or self.sync()\n'),
    ("        self.save()  #", '        self.role == "leader" or self.sync()\n        self.save()  #'),
    ("sorted([len(self.log) - 1, ", "sorted([self.synced, "),
    ("        self.next_index = dict", "        self.synced = 0\n        self.next_index = dict"),
    ("0.1, self.send_heartbeats)", "0.1, self.beat)"),
    ("    def become_leader(self) -> None:\n        self.become(", '''\
    def beat(self):
        self.sync()
        self.synced = len(self.log) - 1
        self.send_heartbeats()

    def become_leader(self) -> None:
        self.become(''')]

# name -> (labs, edits...). The texts allow all of these.
RIGHT = {
    "slowest gossip": ((11, 12), ("every(0.2,", "every(0.5,")),
    "fastest timers": ((13, 14, 15, 20), ("(0.5, 1.0)", "(0.5, 0.6)"), ("0.1, self", "0.05, self")),
    "slowest timers": ((13, 14, 15, 20), ("(0.5, 1.0)", "(0.9, 1.0)"), ("0.1, self", "0.2, self")),
    "no-op, and one entry at a time": ((14, 15), NO_OP, ("BATCH_MAX = 64", "BATCH_MAX = 1")),
    "batches on slow heartbeats": (
        (14, 15), ("op})\n        self.send_heartbeats()", "op})"), ("0.1, self", "0.2, self")),
    "no-op and ReadIndex": (
        (14, 15), NO_OP, ("        self.waiting[len", READ_INDEX + "        self.waiting[len")),
    "forwards reads": ((14, 15), (REFUSE, FORWARD + REFUSE)),
    "sends to nodes that are not members": (
        (20,), ("        self.peers = [name for name in self.members if name != self.name]\n", ""),
        ("super().count_vote(reply)",
         'super().count_vote(reply) if reply["src"] in self.members else self.observe(reply["term"])')),
}
