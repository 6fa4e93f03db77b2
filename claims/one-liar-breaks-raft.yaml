version: 1
name: one-liar-breaks-raft
claim:
  episodes: [S1.E11]
  related: [S1b.E14]
  topic: Byzantine faults
  question: Do 3f + 1 Byzantine replicas stay correct although f of them lie?
  says: With 3f + 1 nodes, Byzantine consensus stays correct although f of them lie.
  form: always
  stance: asserts
  source: {statement: part 2}
  context: >-
    The episode sets Byzantine failures apart from crashes, names Tendermint, and gives the need for 3f + 1 replicas.
  theory: >-
    Two quorums of more than two thirds share an honest node, which never votes for two blocks. Two majorities of Raft
    may share only the liar. So may two quorums of Tendermint if more than f nodes lie.
  expect: supported
  finding: >-
    Nodes that tell two sides different things broke Tendermint within its bound in {safe}. One broke Raft in {raft},
    and two of four broke Tendermint in {two}. This one attack can miss a subtle bug.
  piloted: true
setup: >-
  A liar is two copies of a node under one name. The honest nodes are cut into two groups, and each group talks with
  one copy of every liar. A checker tests that the history is linearizable.
plan:
  protocol: tendermint
  nodes: 4
  time_limit: 6s
  node: {twins: n4, twin-sides: "n1,n2|n3"}
  workload: {name: register, keys: 2, concurrency_per_key: 6, mix: {read: 1, write: 1}}
  load: {concurrency: 10, rate: 100}
  client: {operation_timeout: 500ms}
  faults:
    events:
      - {at: 500ms, for: 5s, fault: packets, shape: loss, share: 100%, target: "n1>n3,n2>n3,n3>n1,n3>n2"}
  expect: {operations: 10}
runs: {sim: 30, real: 6}
factors:
  cluster:
    one liar of four: {}
    two liars of seven:
      nodes: 7
      node: {twins: "n6,n7", twin-sides: "n1,n2,n3|n4,n5"}
      faults.events.0.target: "n1>n4,n1>n5,n2>n4,n2>n5,n3>n4,n3>n5,n4>n1,n5>n1,n4>n2,n5>n2,n4>n3,n5>n3"
checks:
  - {id: safe, measure: invalid, checker: linearizable, most: 0, label: a consistency violation}
controls:
  - {id: raft, measure: invalid, checker: linearizable, least: 1, in: median, label: a consistency violation in Raft with one liar of three,
     with: {protocol: raft, nodes: 3, node: {twins: n3, twin-sides: "n1|n2"}, faults.events.0.target: "n1>n2,n2>n1"}}
  - {id: two, measure: invalid, checker: linearizable, least: 1, in: median, label: a consistency violation with two liars of four,
     with: {node: {twins: "n3,n4", twin-sides: "n1|n2"}, faults.events.0.target: "n1>n2,n2>n1"}}
rival:
  with: {faults.events.0.every: 1500ms, faults.events.0.for: 700ms, sim.delay: [1ms, 40ms]}
  factors: {}
  expect: supported
  finding: >-
    When the two sides are cut and joined again and again on uneven links, one liar of four broke it in {safe}.
