version: 1
name: shuffling-cuts-loss
claim:
  episodes: [S1.E01]
  topic: Caches and shards
  question: When two servers die, does shuffle sharding lose fewer requests than fixed pairs?
  depends_on: whether the two were a pair
  says: When one pair of servers dies, shuffle sharding cuts the loss at least fourfold.
  form: when
  stance: not-in-episode
  source: {heading: part 3}
  context: >-
    The episode weighs shuffle sharding against plain redundancy by cost and blast radius, and gives no figure.
  theory: >-
    With four fixed pairs of eight servers, a quarter of the keys has the dead pair. If a key may have any two
    servers, one in 28 has it. The ratio is 1 / 7.
  expect: supported
  finding: >-
    When both servers of one fixed pair died, of eight, shuffle sharding left {loss} as many requests unserved as
    fixed pairs, which lost {pairs}. Only 4 of the 28 choices of two servers are such a pair.
  piloted: true
setup: >-
  Each key has two of eight servers, and a client that gets no answer tries the other one. The servers n1 and n2 are
  killed. With fixed pairs, they are one of the pairs.
plan:
  protocol: service
  nodes: 8
  time_limit: 5s
  node: {calls: none, service-time: 1ms}
  workload: {name: register, keys: 64, operations_per_key: 2, mix: {read: 1}}
  load: {mode: open, concurrency: 10, rate: 300}
  client: {balance: shuffle, attempts: 2, attempt_timeout: 200ms, operation_timeout: 1s}
  faults:
    events:
      - {at: 500ms, for: 4500ms, fault: kill, target: "n1,n2"}
runs: {sim: 30, real: 6}
checks:
  - {id: loss, measure: unserved, from: 1s, to: 4500ms, against: {client.balance: pairs}, most: 0.25,
     label: the unserved share with shuffling relative to fixed pairs}
controls:
  - {id: pairs, measure: unserved, from: 1s, to: 4500ms, with: {client.balance: pairs}, least: 18%, most: 32%,
     label: the unserved share with fixed pairs}
rival:
  with: {faults.events.0.target: "n1,n3"}
  checks:
    - {id: loss, measure: unserved, from: 1s, to: 4500ms, most: 0.5%, label: the share unserved with shuffle sharding}
  controls:
    - {id: pairs, measure: unserved, from: 1s, to: 4500ms, with: {client.balance: pairs}, most: 0.5%,
       label: the share unserved with fixed pairs}
  expect: refuted
  finding: >-
    When servers of two different pairs died, fixed pairs lost {pairs} and shuffle sharding {loss}.
