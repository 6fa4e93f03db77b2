# Classic mistakes, as edits of the solution. `ordeal learn test` checks that each one fails.
# This is the bug in the dissertation's single-server changes that Ongaro reported on raft-dev in 2015.
starts a change before it has committed in its term:
  says: until it has committed an entry of its own term
  replace:
    ' and has_committed_own_entry': ''
waits only in its first term:
  says: in each of its terms
  replace:
    'self.log[self.commit_index]["term"] == self.term': 'hasattr(self, "has_committed")'
    "            self.commit(index)\n        if self.is_retired": "            self.commit(index); self.has_committed = True\n        if self.is_retired"
allows a second change:
  says: refuse a second change
  replace:
    ' and is_last_change_committed': ''
uses a configuration only once it is committed:
  says: committed or not
  replace:
    'range(len(self.log) - 1, 0, -1)': 'range(self.commit_index, 0, -1)'
    "            self.commit(index)\n        if self.is_retired": "            self.commit(index); self.configure()\n        if self.is_retired"
keeps a configuration that was deleted:
  says: was deleted
  replace:
    "        self.configure()\n        return accepted":
      "        if self.latest_configuration()[0] >= self.members_index: self.configure()\n        return accepted"
forgets the configuration in a restart:
  says: After a restart
  replace:
    "= None\n        self.configure()": "= None\n        log, self.log = self.log, []; self.configure(); self.log = log"
counts the copy of a removed node:
  says: copy of a removed node
  replace:
    'sorted(copies[name] for name in self.members)': 'sorted(copies.values())'
    "        self.configure()\n        self.note": "        self.send_heartbeats()\n        self.configure()\n        self.note"
a removed leader counts itself:
  says: removed leader must not count itself
  replace:
    'copies[name] for name in self.members': 'copies[name] for name in [self.name, *self.peers]'
a removed candidate counts itself:
  says: must not count its own vote
  replace:
    'self.votes.intersection_update(self.members)': 'pass'
a removed leader stays:
  says: must step down
  replace:
    '        if self.is_retired():': '        if False:'
listens to a removed candidate:
  says: keep its term
  replace:
    'request["src"] in self.members or not self.has_leader()': 'True'
remembers the copies of a former member:
  says: forget the matchIndex
  replace:
    "None})\n        super().become_leader()":
      "None})\n        old = getattr(self, 'match_index', {}); super().become_leader(); self.match_index = old | self.match_index"
