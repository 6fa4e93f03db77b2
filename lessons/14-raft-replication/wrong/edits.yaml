# Classic mistakes, as edits of the solution. `ordeal learn test` checks that each one fails.
commits without a majority:
  says: commit without a majority
  replace:
    '[-self.majority]': '[-2]'
reads locally:
  says: from its own state alone
  replace:
    '        self.waiting[len':
      "        if request[\"type\"] == \"read\" and self.log[self.commit_index][\"term\"] == self.term:\n            return self.reply(request, **self.apply(request))\n        self.waiting[len"
commits an old term:
  says: earlier term
  replace:
    ' and self.log[index]["term"] == self.term': ''
always truncates:
  says: must not shorten
  replace:
    '        for entry in': "        del self.log[index + 1:]\n        for entry in"
votes for the longer log:
  says: however long
  replace:
    '(request["last_log_term"], request["last_log_index"]) >= self.last_log()':
      'request["last_log_index"] >= len(self.log) - 1'
a reply confirms the whole log:
  says: its own request
  replace:
    'request["prev_log_index"] + len(request["entries"])': 'len(self.log) - 1'
commits unchecked entries:
  says: never committed
  replace:
    '"leader_commit"], index)': '"leader_commit"], len(self.log) - 1)'
finds clients by index:
  says: Another leader's entry
  replace:
    '(self.commit_index, entry["term"])': 'self.commit_index'
    '[len(self.log), self.term]': '[len(self.log)]'
refuses open requests when deposed:
  says: Error 11 says
  replace:
    "index = request[\"prev_log_index\"]\n":
      "index = request[\"prev_log_index\"]\n        while self.waiting: self.reply(self.waiting.popitem()[1], type=\"error\", code=11)\n"
never goes back:
  says: must go back
  replace:
    "self.next_index[peer] - BATCH_MAX)\n            self.send_append(peer)": 'self.next_index[peer])'
counts an old reply:
  says: earlier term of the leader
  replace:
    ' or not request["term"] == reply["term"] == self.term': ''
    'index > self.commit_index and': 'len(self.log) > index > self.commit_index and'
    'self.next_index[peer] = self.match_index[peer] + 1':
      'self.next_index[peer] = min(self.match_index[peer] + 1, len(self.log))'
keeps matchIndex:
  says: earlier term of the leader
  replace:
    'self.match_index = dict.fromkeys(self.peers, 0)':
      'self.match_index = getattr(self, "match_index", dict.fromkeys(self.peers, 0))'
    'index > self.commit_index and': 'len(self.log) > index > self.commit_index and'
    'self.next_index[peer] = self.match_index[peer] + 1':
      'self.next_index[peer] = max(self.next_index[peer], stored + 1)'
    'self.next_index[peer] - 1 > self.match_index[peer]': 'self.next_index[peer] - 1 > 0'
    'max(self.match_index[peer] + 1, self.next_index[peer] - BATCH_MAX)':
      'max(1, self.next_index[peer] - BATCH_MAX)'
forwards without removing duplicates:
  says: only once
  replace:
    '        if self.role != "leader":': |2-
              if self.role == "follower" and self.voted_for and request["src"][0] == "c":
                  return self.call(self.voted_for, dict(request), lambda reply: None)
              if self.role != "leader":
