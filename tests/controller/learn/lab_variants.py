"""Other programs for the labs, as edits of the solutions. An edit replaces a text that occurs once."""

# (lab, name) -> (what the student must be told, edits...)
WRONG = {
    (11, "sends once"): (
        "after the partition has healed",
        ("        if news:", "        self.confirmed[name].update(news)\n        if news:")),
    (11, "gives up after ten tries"): (
        "after the partition has healed",
        ("self.every(", "self.tries = []\n        self.every("),
        ("if news:", "self.tries.append((name, news))\n"
                     "        if news and self.tries.count((name, news)) <= 10:")),
    (11, "does not relay"): (
        "n2 must pass on",
        ('request["topology"][self.name]', "self.peers"),
        ('self.learn(request["messages"])', 'self.learn(request["messages"])\n'
         '        for numbers in self.confirmed.values(): numbers.update(request["messages"])')),
    (11, "lists duplicates"): (
        "once",
        ("self.every(", "self.listed = []\n        self.every("),
        ("self.known.update(numbers)", "self.known.update(numbers); self.listed += numbers"),
        ("messages=sorted(self.known)", "messages=self.listed")),
    (12, "one total for each node"): (
        "A negative addition",
        ('["plus" if delta > 0 else "minus"][self.name] += abs(delta)', '["plus"][self.name] += delta')),
    (12, "totals shared by all nodes"): (
        "both sides", ("[self.name] += abs", "[min(self.name, *self.peers)] += abs")),
    (12, "the last message wins"): (
        "NOT YET", ("if total > self.totals[sign][name]:", "if name != self.name:")),
    (12, "sends only after an addition"): (
        "both sides",
        ("self.every(0.2, self.gossip)", "pass"), ("+= abs(delta)", "+= abs(delta); self.gossip()")),
    (12, "does not relay"): ("n2 must pass on", ("if total >", 'if name == message["src"] and total >')),
    (13, "votes twice"): ("two candidates", ("and is_free ", "")),
    (13, "a heartbeat clears the vote"): (
        "two candidates", ("if is_current:", 'if is_current:\n            self.voted_for = ""')),
    (13, "counts a duplicate"): (
        "three different nodes", ('votes.add(reply["src"])', "votes.add(len(self.votes))")),
    (13, "counts an old vote"): ("earlier term", ('and reply["term"] == self.term ', "")),
    (13, "rounds the majority down"): ("three different nodes", ("// 2 + 1", "// 2")),
    (13, "ignores the term of a reply"): (
        "must step down", ('lambda reply: self.observe(reply["term"])', "lambda reply: None")),
    (13, "a heartbeat resets no timer"): (
        "while heartbeats arrive", ("if is_current:\n            self.reset_timeout()", "if is_current:")),
    (14, "commits without a majority"): ("commit without a majority", ("[-self.majority]", "[-2]")),
    (14, "reads locally"): (
        "from its own state alone",
        ("        self.waiting[len",
         '        if request["type"] == "read" and self.log[self.commit_index]["term"] == self.term:\n'
         "            return self.reply(request, **self.apply(request))\n        self.waiting[len")),
    (14, "commits an old term"): ("earlier term", ('self.log[index]["term"] == self.term', "True")),
    (14, "always truncates"): (
        "must not shorten",
        ("        for entry in", "        del self.log[index + 1:]\n        for entry in")),
    (14, "votes for the longer log"): (
        "however long",
        ('(request["last_log_term"], request["last_log_index"]) >= self.last_log()',
         'request["last_log_index"] >= len(self.log) - 1')),
    (14, "a reply confirms the whole log"): (
        "its own request", ('request["prev_log_index"] + len(request["entries"])', "len(self.log) - 1")),
    (14, "commits unchecked entries"): (
        "never committed", ('"leader_commit"], index)', '"leader_commit"], len(self.log) - 1)')),
    (14, "finds clients by index"): (
        "Another leader's entry",
        ('(self.commit_index, entry["term"])', "self.commit_index"),
        ("[len(self.log), self.term]", "[len(self.log)]")),
    (14, "refuses open requests when deposed"): (
        "Error 11 says",
        ('index = request["prev_log_index"]\n', 'index = request["prev_log_index"]\n'
         '        while self.waiting: self.reply(self.waiting.popitem()[1], type="error", code=11)\n')),
    (14, "never goes back"): (
        "must go back",
        ("self.next_index[peer] - BATCH_MAX)\n            self.send_append(peer)", "self.next_index[peer])")),
    (15, "does not save the vote"): ("remember its vote", ("[self.term, self.voted_for,", '[self.term, "",')),
    (15, "saves the vote only with a new term"): (
        "remember its vote", ("return self.term, self.voted_for,", "return self.term,")),
    (15, "saves the log only when it grows"): (
        "was replaced", ("self.voted_for, self.last_log()", "self.voted_for, len(self.log)")),
    (15, "saves on a timer"): (
        "must remember",
        ("self.save()  #", "#"), ('"state.json"', '"state.json"; self.every(0.2, self.save)')),
    (15, "a leader does not save"): (
        "its own entries", ("self.save()  #", 'if self.role != "leader": self.save()  #')),
    (15, "applies its whole log"): (
        "and no others", ("read_text())", "read_text()); self.commit(len(self.log) - 1)")),
}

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

# name -> (labs, edits...). The texts allow all of these.
RIGHT = {
    "slowest gossip": ((11, 12), ("every(0.2,", "every(0.5,")),
    "fastest timers": ((13, 14, 15), ("(0.5, 1.0)", "(0.5, 0.6)"), ("every(0.1,", "every(0.05,")),
    "slowest timers": ((13, 14, 15), ("(0.5, 1.0)", "(0.9, 1.0)"), ("every(0.1,", "every(0.2,")),
    "no-op, and one entry at a time": ((14, 15), NO_OP, ("BATCH_MAX = 64", "BATCH_MAX = 1")),
    "batches on slow heartbeats": (
        (14, 15), ("op})\n        self.send_heartbeats()", "op})"), ("every(0.1,", "every(0.2,")),
    "no-op and ReadIndex": (
        (14, 15), NO_OP, ("        self.waiting[len", READ_INDEX + "        self.waiting[len")),
    "forwards reads": ((14, 15), (REFUSE, FORWARD + REFUSE)),
}
