version: 1
name: quorums-are-a-dial
claim:
  episodes: [S1b.E13, S1b.E30]
  says: The size of the write quorum is a dial for latency, and every setting of it is consistent.
  context: >-
    S1b.E13 holds that the trade-offs of CAP form a range of settings and not a single choice. S1b.E30 is an outline on
    replication topologies.
  theory: >-
    A write waits for the slowest member of its quorum: 10, 20 or 40 ms for a quorum of 2, 3 or 4. A smaller write quorum needs a
    larger one for elections, so the price is fault tolerance and not consistency.
  expect: supported
setup: >-
  A Multi-Paxos leader has four peers, with round trips of 10, 20, 40 and 80 ms. A write needs 2, 3 or 4 nodes, counting the
  leader. Only writes that are sent straight to the leader are measured.
plan:
  protocol: multipaxos
  nodes: 5
  time_limit: 3s
  load: {concurrency: 10, rate: 100}
  faults:
    standing:
      - {fault: transfer, target: n1}
      - {fault: packets, shape: delay, target: "n1>n2", delay: 10ms}
      - {fault: packets, shape: delay, target: "n1>n3", delay: 20ms}
      - {fault: packets, shape: delay, target: "n1>n4", delay: 40ms}
      - {fault: packets, shape: delay, target: "n1>n5", delay: 80ms}
factors:
  quorum:
    a quorum of 3: {node.accept-quorum: 3}
    a quorum of 4: {node.accept-quorum: 4}
checks:
  - {measure: p50, f: write, node: n1, against: {node.accept-quorum: 2}, least: 1.5,
     label: the median write latency relative to a quorum of 2}
  - {measure: invalid, most: 0, in: all, label: a consistency violation}
controls:
  - {measure: invalid, most: 0, with: {node.accept-quorum: 2}, label: a consistency violation with a quorum of 2}
