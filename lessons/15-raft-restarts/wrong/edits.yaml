# Classic mistakes, as edits of the solution. `ordeal learn test` checks that each one fails.
does not save the vote:
  says: remember its vote
  replace:
    '"voted_for": self.voted_for,': '"voted_for": "",'
saves the vote only with a new term:
  says: remember its vote
  replace:
    'return self.term, self.voted_for,': 'return self.term,'
saves the log only when it grows:
  says: was replaced
  replace:
    'self.voted_for, self.last_log()': 'self.voted_for, len(self.log)'
saves on a timer:
  says: must remember
  replace:
    'self.save()  #': '#'
    '        if "raft" in self.disk:': "        self.every(0.2, self.save)\n        if \"raft\" in self.disk:"
a leader does not save:
  says: its own entries
  replace:
    'self.save()  #': 'if self.role != "leader": self.save()  #'
applies its whole log:
  says: and no others
  replace:
    'self.restore(self.disk["raft"])': 'self.restore(self.disk["raft"]); self.commit(len(self.log) - 1)'
does not sync:
  says: must remember
  replace:
    "            self.sync()\n": ''
syncs after it sends:
  says: must remember
  replace:
    "        self.save()  # Every promise leaves through here.\n        super().send(dest, body)":
      "        super().send(dest, body)\n        self.save()"
saves in two parts:
  says: fails the check
  replace:
    '            self.write("raft", self.persistent_state())':
      '            self.write("raft", None); self.write("raft", self.persistent_state())'
