# Classic mistakes, as edits of the solution. `ordeal learn test` checks that each one fails.
installs an old snapshot:
  says: An old snapshot
  replace:
    'if index > self.commit_index:': 'if True:'
    'agrees = index < len(self.log) and': 'agrees = self.log.start <= index < len(self.log) and'
leaves out the clients:
  says: table of clients
  replace:
    '"sessions": copy.deepcopy(self.sessions)': '"sessions": {}'
does not load it at a restart:
  says: must load
  replace:
    '        self.load_snapshot(state["snapshot"])': '        self.commit_index = self.log.start'
