version: 1
system: pantry
time_limit: 60s
expect: {drain: true, every_node: true}
faults:
  repeat: 2
  events:
    - {round: 1, race: true, when: file-call, call: sync, within: 3s, skip: true, for: 100ms, fault: kill, target: that-node}
    - {round: 1, race: true, when: file-call, call: rename, within: 3s, skip: true, for: 100ms, fault: kill, target: that-node}
    - {round: 2, at: 0s, for: 100ms, fault: kill, target: that-node}
