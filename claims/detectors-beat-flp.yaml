version: 1
name: detectors-beat-flp
claim:
  episodes: [S1.E09]
  related: [S1b.E14]
  topic: Consensus
  question: Does a failure detector let consensus end after a process has failed?
  depends_on: whether its timeout grows
  says: With a failure detector, consensus ends in practice although a process has failed.
  form: always
  stance: asserts
  source: {statement: part 1}
  context: The episode names failure detectors and partial synchrony as the practical ways around FLP.
  theory: >-
    A timeout that doubles at each suspicion soon exceeds the time of a round, and then a live coordinator is left to
    finish. A timeout that stays below the network's delay ends every round too early.
  expect: supported
  finding: >-
    With the first of three coordinators frozen and messages that take 50 ms on average, a timeout that doubles from
    20 ms let both other nodes decide within 10 s in {decided.within}. Without a detector, {none} % of them decided.
  piloted: true
setup: The nodes take turns as the coordinator. A node that waits too long for a decision goes to the next round.
plan:
  nodes: 3
  time_limit: 12s
  maelstrom:
    bin: programs/detector.py
    args: [timeout_ms=20, growth=2, begin_ms=1000, end_ms=11000]
    workload: none
    latency: 50ms
    latency_dist: exponential
  faults:
    events:
      - {at: 500ms, for: 11500ms, fault: pause, target: n1}
runs: 30
checks:
  - {id: decided, measure: own, name: decided, node: "n2,n3", least: 100, label: the percentage of live nodes that have decided}
controls:
  - {id: none, measure: own, name: decided, node: "n2,n3", most: 0, with: {maelstrom.args.0: timeout_ms=3600000},
     label: the percentage that have decided without a detector}
rival:
  with: {maelstrom.args.1: growth=1, maelstrom.latency_dist: constant}
  expect: refuted
  finding: With a fixed timeout of 20 ms and messages that always take 50 ms, they decided in {decided.within}.
