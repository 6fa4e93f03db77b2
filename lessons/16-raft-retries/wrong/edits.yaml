# Classic mistakes, as edits of the solution. `ordeal learn test` checks that each one fails.
the next leader applies it again:
  says: The next leader applied
  replace:
    '        if "client" not in op:': '        if "client" not in op or self.role != "leader":'
remembers only the last number:
  says: older request
  replace:
    'op["request"] > session["request"]': 'op["request"] != session["request"]'
confuses two clients:
  says: Two clients
  replace:
    '"client": request["src"]': '"client": "any"'
