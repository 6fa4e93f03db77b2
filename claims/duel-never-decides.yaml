version: 1
name: duel-never-decides
claim:
  episodes: [S1b.E14, S1.E09]
  topic: Consensus
  question: Can competing proposers stall consensus, with no crash and no lost message?
  says: Proposers that keep competing can stall consensus, with no crash and no lost message.
  form: can
  stance: not-in-episode
  source: {heading: part 1}
  context: >-
    The episodes present the FLP theorem, and one lists randomization as a help. Neither speaks of competing
    proposers.
  theory: >-
    Two proposers that outbid each other at once never get a value chosen, so nothing is served. If the loser waits for
    a random time, the other one finishes and the full rate is served. Neither case gives a wrong answer.
  expect: supported
  finding: >-
    Multi-Paxos proposers that were made to outbid each other at once completed operations at {rate}, as they must.
    The usual ones, which defer to a leader and back off at random, reached {random}.
  piloted: true
setup: >-
  Three Multi-Paxos nodes run without any fault. The option duel changes the protocol: two nodes ignore the leader, and
  answer each other's ballot with a higher one at once. In the control, nodes defer to the leader and back off for a
  random time, as usual.
plan:
  protocol: multipaxos
  nodes: 3
  time_limit: 3s
  workload: {name: register, mix: {read: 1, write: 1}}
  load: {concurrency: 6, rate: 100}
  client: {operation_timeout: 500ms}
  node: {election-timeout: 500ms, heartbeat: 50ms, duel: true}
  expect: {operations: 0, recovery: 2s}
checks:
  - {id: rate, measure: goodput, from: 1s, most: 1, label: the rate of successful operations}
controls:
  - {id: random, measure: goodput, from: 1s, least: 50, with: {node.duel: ~}, label: the rate of successful operations with the usual proposers}
  - {measure: invalid, checker: linearizable, most: 0, label: a wrong answer during the duel}
rival:
  with: {sim.delay: [100us, 50ms]}
  expect: supported
  finding: >-
    With random message delays of up to 50 ms, the duelling proposers completed operations at {rate}.
