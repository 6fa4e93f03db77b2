version: 1
name: two-phase-commit-blocks
claim:
  episodes: [S2.E26, S1b.E32]
  topic: Transactions
  question: Can two-phase commit block for as long as its coordinator is dead?
  says: Two-phase commit can block for as long as its coordinator is dead.
  form: can
  stance: not-in-episode
  source: {heading: part 3}
  context: >-
    Both episodes name two-phase commit and sagas as ways to change several shards. Neither says what a failure does
    to them.
  theory: >-
    A home that has voted yes keeps its locks until the coordinator is back. A read locks all accounts, so it conflicts
    with every transfer. If the coordinator dies while one of its reads is in doubt, no transfer commits until it
    returns. That should be so in about half of the runs. A saga holds no locks.
  expect: supported
  finding: >-
    While reads lock all 40 accounts, a coordinator that was dead for 3 s stopped all transfers for that long in
    {long.within}. With sagas, the longest outage was {saga}.
  piloted: true
setup: >-
  The accounts are on n1 and n2, and messages take 10 ms. n3 and n4 only coordinate. Under load, n3 is killed for 1 or
  3 s. The measure is the longest time in which n4 served no transfer.
plan:
  protocol: sharded
  nodes: 4
  time_limit: 6s
  node: {shards: "n1,n2"}
  model: bank-transfers
  workload: {name: bank, accounts: 40, transfer_max: 5}
  load: {concurrency: 8, rate: 100}
  client: {nodes: "n3,n4", operation_timeout: 1s}
  faults:
    standing:
      - {fault: packets, shape: delay, target: all, delay: 10ms}
    events:
      - {at: 1500ms, for: 1s, fault: kill, target: n3}
  expect: {operations: 10}
factors:
  outage:
    dead for 1 s: {}
    dead for 3 s: {faults.events.0.for: 3s}
checks:
  - {id: short, measure: outage, f: transfer, node: n4, from: 1s, least: 1s, where: {outage: dead for 1 s}, label: the longest outage of transfers}
  - {id: long, measure: outage, f: transfer, node: n4, from: 1s, least: 3s, where: {outage: dead for 3 s}, label: the longest outage of transfers}
controls:
  - {measure: outage, f: transfer, node: n4, from: 1s, most: 900ms, in: median, with: {faults.events: ~, expect.faults: 0},
     label: the longest outage of transfers without a crash}
  - {id: saga, measure: outage, f: transfer, node: n4, from: 1s, most: 500ms, with: {node.commit: saga, faults.events.0.for: 3s},
     label: the longest outage of transfers with sagas}
rival:
  with: {model: ~, workload: {name: rw-register, keys: 40, steps_max: 2}, faults.events.0.for: 3s}
  factors: {}
  checks:
    - {id: long, measure: outage, node: n4, from: 1s, least: 3s, label: the longest outage at the other coordinator}
  expect: refuted
  finding: >-
    With transactions on at most two of 40 keys, the other coordinator's longest outage was {long}.
