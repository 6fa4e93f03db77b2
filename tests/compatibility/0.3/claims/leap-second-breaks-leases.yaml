version: 1
name: leap-second-breaks-leases
claim:
  episodes: [S1.E03]
  says: Setting a clock back by one second is enough to cause stale reads.
  context: The episode counts leap seconds among the ways in which clocks have caused outages.
  theory: >-
    The lease lasts less than 0.5 s, and the other nodes elect a new leader after 0.5 to 1 s. One more second on the old
    leader's clock makes the two overlap. A monotonic clock is not set back, so a lease on it ends in time.
  expect: depends
setup: >-
  A Raft leader answers reads from its own copy while it holds a lease, a period in which no other leader can be elected.
  The leader is cut off from its peers, and its wall clock is set back by one second. The lease is timed either by the
  wall clock or by the monotonic clock. A read is stale if it misses a write that had already been acknowledged.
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
factors:
  lease:
    lease on the wall clock: {plants: [R9]}
    lease on the monotonic clock: {}
checks:
  - {measure: invalid, checker: linearizable, least: 1, in: some, label: a stale read}
controls:
  - {measure: invalid, checker: linearizable, most: 0, with: {faults.events.1: ~}, label: a stale read while no clock was set back}
