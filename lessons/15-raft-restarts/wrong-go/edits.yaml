# Classic mistakes, as edits of the solution. `ordeal learn test` checks that each one fails.
does not sync:
  says: must remember
  replace:
    "\t\tr.Sync()\n": ''
