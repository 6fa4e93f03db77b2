version: 1
name: commit-wait-orders-writes
claim:
  episodes: [S1.E03]
  topic: Clocks and locks
  question: Does waiting out the clock error make timestamps safe?
  depends_on: whether the wait covers the distance between any two clocks
  says: Waiting out the clock error makes timestamps safe.
  form: always
  stance: not-in-episode
  source: {heading: part 2}
  context: >-
    The episode names Google's TrueTime as a way to live with clock error. It does not explain commit wait.
  theory: >-
    A write takes its timestamp, and waits before anybody can see it. If the wait is at least the error, every later
    write gets a higher timestamp on any clock. Writes are slower by the wait. Without it, a node whose clock is
    behind loses its writes.
  expect: supported
  finding: >-
    On three quorum nodes with one clock 50 ms ahead, timestamps lost a write in {none}. With a wait of at least 50 ms
    they did in {safe}.
  piloted: true
setup: >-
  Three nodes order writes by the time of day. The clock of n1 is 50 ms ahead of the others. Each write waits 50 or
  100 ms before it is sent. A checker tests that the history is linearizable.
plan:
  protocol: quorum
  nodes: 3
  time_limit: 3s
  node: {stamps: clock, commit-wait: 50ms}
  workload: {name: register, keys: 2, mix: {read: 1, write: 1}}
  load: {concurrency: 6, rate: 100}
  sim: {clock_offset: 0ms}
  faults:
    standing:
      - {fault: clock, shape: jump-forward, by: 50ms, target: n1}
factors:
  wait:
    50 ms: {}
    100 ms: {node.commit-wait: 100ms}
checks:
  - {id: safe, measure: invalid, most: 0, label: a consistency violation}
controls:
  - {id: none, measure: invalid, least: 1, in: median, with: {node.commit-wait: 0ms}, label: a consistency violation without a wait}
  - {measure: p50, f: write, least: 50ms, most: 70ms, label: the median write latency with a wait of 50 ms}
rival:
  with: {faults.standing.1: {fault: clock, shape: jump-back, by: 50ms, target: n2}}
  expect: refuted
  finding: >-
    With another clock 50 ms behind, a wait of 50 ms lost a write in {safe:50 ms}, and one of 100 ms in {safe:100 ms}.
    The wait must cover the distance between any two clocks.
