version: 1
name: quorums-are-a-dial
claim:
  episodes: [S1b.E13]
  related: [S1b.E30]
  topic: Consensus
  question: Can Multi-Paxos trade its write quorum for latency, and stay consistent?
  says: In Multi-Paxos, the size of the write quorum is a dial for latency that keeps consistency in a partition.
  form: always
  stance: not-in-episode
  source: {heading: part 2}
  context: >-
    The episode holds that the trade-offs of CAP form a range of settings. Its examples trade consistency, which this
    dial does not.
  theory: >-
    A write waits for the slowest member of its quorum: 10, 20 or 40 ms for a quorum of 2, 3 or 4. A smaller write
    quorum needs a larger one for elections, so the price is fault tolerance and not consistency.
  expect: supported
  finding: >-
    In Multi-Paxos, a write quorum of 4 in 5 had {slow:a quorum of 4} the latency of a quorum of 2. A partition broke
    consistency in {wrong}, because the quorum for elections grows to match.
  piloted: true
  changed: the experiment.
setup: >-
  A Multi-Paxos leader has four peers, with round trips of 10, 20, 40 and 80 ms. A write needs 2, 3 or 4 nodes, counting
  the leader. The latency is that of writes sent straight to the leader in the first 2 s. Then the two farthest nodes
  are cut off for 4 s.
plan:
  protocol: multipaxos
  nodes: 5
  time_limit: 8s
  load: {concurrency: 10, rate: 100}
  client: {operation_timeout: 500ms}
  faults:
    standing:
      - {fault: transfer, target: n1}
      - {fault: packets, shape: delay, target: "n1>n2", delay: 10ms}
      - {fault: packets, shape: delay, target: "n1>n3", delay: 20ms}
      - {fault: packets, shape: delay, target: "n1>n4", delay: 40ms}
      - {fault: packets, shape: delay, target: "n1>n5", delay: 80ms}
    events:
      - {at: 2500ms, for: 4s, fault: partition, shape: halves, target: "n4,n5"}
factors:
  quorum:
    a quorum of 3: {node.accept-quorum: 3}
    a quorum of 4: {node.accept-quorum: 4}
checks:
  - {id: slow, measure: p50, f: write, node: n1, to: 2s, in: median, against: {node.accept-quorum: 2}, least: 1.5,
     label: the median write latency relative to a quorum of 2}
  - {id: wrong, measure: invalid, most: 0, label: a consistency violation}
controls:
  - {measure: invalid, most: 0, in: all, with: {node.accept-quorum: 2}, label: a consistency violation with a quorum of 2}
rival:
  with: {protocol: quorum, node.write-quorum: 1, faults.standing: ~, sim.delay: [1ms, 40ms], time_limit: 7s,
         workload: {name: register, keys: 3, mix: {read: 3, write: 1}}}
  factors: {}
  checks:
    - {id: wrong, measure: invalid, most: 0, label: a consistency violation}
  expect: refuted
  finding: >-
    The quorum store does not adjust its other quorum. With a write quorum of 1, it broke consistency in {wrong}.
