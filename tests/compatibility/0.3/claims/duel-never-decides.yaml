version: 1
name: duel-never-decides
claim:
  episodes: [S1b.E14, S1.E09]
  says: Bad timing alone can stall consensus, with no crash and no lost message.
  context: The episodes hold that consensus cannot be guaranteed to finish, and that randomness is what makes it finish in practice.
  theory: >-
    Two proposers that outbid each other at once never get a value chosen, so nothing is served. If the loser waits for a
    random time, the other one finishes and the full rate is served. Neither case gives a wrong answer.
  expect: depends
setup: >-
  Three Multi-Paxos nodes run without any fault. In one case two nodes each answer the other's ballot with a higher one at
  once. In the other case a node that is outbid backs off for a random time, as usual.
plan:
  protocol: multipaxos
  nodes: 3
  time_limit: 3s
  workload: {name: register, mix: {read: 1, write: 1}}
  load: {concurrency: 6, rate: 100}
  client: {operation_timeout: 500ms}
  node: {election-timeout: 500ms, heartbeat: 50ms}
  expect: {operations: 0, recovery: 2s}
factors:
  proposers:
    proposers outbid at once: {node.duel: true}
    proposers back off: {}
checks:
  - {measure: goodput, from: 1s, most: 1, label: the rate of successful operations}
controls:
  - {measure: invalid, checker: linearizable, most: 0, label: a wrong answer during the duel}
