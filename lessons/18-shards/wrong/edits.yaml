# Classic mistakes, as edits of the solution. `ordeal learn test` checks that each one fails.
serves until the reply comes:
  says: must stop serving
  replace:
    'if shard["owner"] != self.name:': 'if shard["values"] is None:'
sends the install once:
  says: must repeat an install
  replace:
    'lambda: self.hand_over(number)': 'lambda: None'
takes a repeated install:
  says: must not undo a later write
  replace:
    'if request["epoch"] > self': 'if request["epoch"] >= self'
takes any install for a shard that it lacks:
  says: has moved on
  replace:
    'if request["epoch"] > self.shards[number]["epoch"]:': 'if self.shards[number]["owner"] != self.name:'
any reply ends the move:
  says: earlier install
  replace:
    'if self.shards[number]["epoch"] == epoch:': 'if self.shards[number]["owner"] != self.name:'
keeps the move in memory:
  says: After a restart
  replace:
    'self.save(message["shard"])': 'pass'
replies before the shard is on disk:
  says: before the reply to its install
  replace:
    'self.save(request["shard"])': 'pass'
