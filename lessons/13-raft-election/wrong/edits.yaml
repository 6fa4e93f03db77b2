# Classic mistakes, as edits of the solution. `ordeal learn test` checks that each one fails.
votes twice:
  says: two candidates
  replace:
    'and is_free ': ''
a heartbeat clears the vote:
  says: two candidates
  replace:
    'if is_current:': "if is_current:\n            self.voted_for = \"\""
counts a duplicate:
  says: three different nodes
  replace:
    'votes.add(reply["src"])': 'votes.add(len(self.votes))'
counts an old vote:
  says: earlier term
  replace:
    'and reply["term"] == self.term ': ''
rounds the majority down:
  says: three different nodes
  replace:
    '// 2 + 1': '// 2'
ignores the term of a reply:
  says: must step down
  replace:
    'lambda reply: self.observe(reply["term"])': 'lambda reply: None'
a heartbeat resets no timer:
  says: while heartbeats arrive
  replace:
    "if is_current:\n            self.reset_timeout()": 'if is_current:'
