# Classic mistakes, as edits of the solution. `ordeal learn test` checks that each one fails.
one total for each node:
  says: A negative addition
  replace:
    '["plus" if delta > 0 else "minus"][self.name] += abs(delta)': '["plus"][self.name] += delta'
totals shared by all nodes:
  says: both sides
  replace:
    '[self.name] += abs': '[min(self.name, *self.peers)] += abs'
the last message wins:
  says: must not make n2 forget
  replace:
    'if total > self.totals[sign][name]:': 'if name != self.name:'
sends only after an addition:
  says: both sides
  replace:
    'self.every(0.2, self.gossip)': 'pass'
    '+= abs(delta)': '+= abs(delta); self.gossip()'
does not relay:
  says: n2 must pass on
  replace:
    'if total >': 'if name == message["src"] and total >'
