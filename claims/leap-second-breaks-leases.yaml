version: 1
name: leap-second-breaks-leases
claim:
  episodes: [S1.E03]
  topic: Clocks and locks
  question: Can setting a clock back by one second cause stale reads?
  says: Setting a clock back by one second can cause stale reads.
  form: can
  stance: not-in-episode
  source: {heading: part 1}
  context: The episode lists the disasters of leap seconds among its topics. It does not mention leases or reads.
  theory: >-
    The lease lasts less than 0.5 s, and the other nodes elect a new leader after 0.5 to 1 s. One more second on the old
    leader's clock makes the two overlap. Either of two things prevents it: a lease on the monotonic clock, or
    check-quorum, by which a leader without a majority steps down.
  expect: supported
  finding: >-
    It takes two missing safeguards. With a lease on the wall clock and a cut-off Raft leader that never steps down,
    one second set back caused a stale read in {stale}. With Raft's usual stepping down, it did in {default}.
  piloted: true
  changed: the experiment.
setup: >-
  A Raft leader answers reads from its own copy while it holds a lease, a period in which no other leader can be
  elected. It times the lease by the wall clock, and check-quorum is off. The leader is cut off from its peers, and its
  wall clock is set back by one second. A read is stale if it misses an acknowledged write.
plan:
  nodes: 3
  time_limit: 4s
  workload: {name: register, keys: 4, concurrency_per_key: 8, mix: {read: 7, write: 3}}
  load: {concurrency: 18, rate: 300}
  client: {operation_timeout: 200ms}
  node: {read-mode: lease, check-quorum: false, election-timeout: 500ms, heartbeat: 50ms}
  faults:
    standing:
      - {fault: transfer, target: n1}
    events:
      - {at: 500ms, for: 3s, fault: partition, shape: isolate-one, target: n1}
      - {at: 650ms, for: 3s, fault: clock, shape: jump-back, by: 1s, target: n1}
  plants: [R9]
checks:
  - {id: stale, measure: invalid, checker: linearizable, least: 1, label: a stale read}
controls:
  - {measure: invalid, checker: linearizable, most: 0, in: all, with: {plants: ~}, label: a stale read with a lease on the monotonic clock}
  - {id: default, measure: invalid, checker: linearizable, most: 0, in: all, with: {node.check-quorum: ~}, label: a stale read with check-quorum}
  - {measure: invalid, checker: linearizable, most: 0, with: {faults.events.1: ~}, label: a stale read while no clock was set back}
rival:
  with: {node.election-timeout: 2s, time_limit: 7s, faults.events.0.for: 6s, faults.events.1.for: 6s}
  expect: supported
  finding: >-
    Without both safeguards, and with an election timeout of 2 s in place of 0.5 s, a read was stale in {stale}.
