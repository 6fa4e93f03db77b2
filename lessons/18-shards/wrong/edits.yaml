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
stores the owner and the values in two writes:
  says: fails the check
  replace:
    'self.write(f"shard {number}", self.shards[number])': |-
      self.write(f"shard {number}", self.shards[number] | {"values": None})
              self.write(f"values {number}", [self.shards[number]["values"]])
    "            self.hand_over(number)\n\n    def save": |-
      #
                  shard = self.shards[number]
                  if f"shard {number}" in self.disk:
                      shard["values"] = self.disk.get(f"values {number}", [None])[0]
                  if shard["owner"] == self.name and shard["values"] is None:
                      shard["values"] = {}
                  self.hand_over(number)

          def save
