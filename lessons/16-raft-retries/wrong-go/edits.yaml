# Classic mistakes, as edits of the solution. `ordeal learn test` checks that each one fails.
the next leader applies it again:
  says: The next leader applied
  replace:
    'if op.Client == "" {': 'if op.Client == "" || r.Role != "leader" {'
