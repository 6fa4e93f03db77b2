# Classic mistakes, as edits of the solution. `ordeal learn test` checks that each one fails.
sends once:
  says: after the partition has healed
  replace:
    '        if news:': "        self.confirmed[name].update(news)\n        if news:"
gives up after ten tries:
  says: after the partition has healed
  replace:
    'self.every(': "self.tries = []\n        self.every("
    'if news:': "self.tries.append((name, news))\n        if news and self.tries.count((name, news)) <= 10:"
does not relay:
  says: n2 must pass on
  replace:
    'request["topology"][self.name]': 'self.peers'
    'self.learn(request["messages"])':
      "self.learn(request[\"messages\"])\n        for numbers in self.confirmed.values(): numbers.update(request[\"messages\"])"
lists duplicates:
  says: once
  replace:
    'self.every(': "self.listed = []\n        self.every("
    'self.known.update(numbers)': 'self.known.update(numbers); self.listed += numbers'
    'messages=sorted(self.known)': 'messages=self.listed'
