# Classic mistakes, as edits of the solution. `ordeal learn test` checks that each one fails.
starts a change before it has committed in its term:
  says: until it has committed an entry of its own term
  replace:
    'm.Log.At(m.CommitIndex).Term == m.Term': 'true'
a removed leader counts itself:
  says: removed leader must not count itself
  replace:
    'm.majority++': ''
