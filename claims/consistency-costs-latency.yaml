version: 1
name: consistency-costs-latency
claim:
  episodes: [S1.E09]
  related: [S1b.E16]
  topic: Consistency
  question: Does strong consistency cost much latency, even without a partition?
  depends_on: the distance between the nodes
  says: Strong consistency costs latency even without a partition.
  form: when
  stance: asserts
  source: {statement: part 2}
  context: >-
    S1.E09 extends CAP to PACELC: without a partition, a system still trades latency against consistency. S1b.E16 counts
    latency among the costs of strong consistency.
  theory: A Raft write needs at least one round trip of 20 ms. A CRDT write needs one local disk sync.
  expect: supported
  finding: >-
    Between three healthy nodes with fast disks, 10 ms apart, a Raft write took {cost} as long as a CRDT write.
  piloted: true
setup: >-
  Three healthy nodes are 10 ms apart. The same load runs on Raft, which is linearizable, and on a CRDT, which is
  eventually consistent. Each client is next to its node. A CRDT write takes about 1 ms, so clients that are further
  away, or slower disks, give a much smaller ratio.
plan:
  nodes: 3
  time_limit: 3s
  workload: {name: causal-register}
  load: {concurrency: 6, rate: 100}
  faults:
    standing:
      - {fault: packets, shape: delay, target: all, delay: 10ms}
checks:
  - {id: cost, measure: p50, f: write, against: {protocol: crdt}, least: 3, label: the median write latency of Raft relative to the CRDT}
controls:
  - {measure: p50, f: write, with: {protocol: crdt}, most: 10ms, label: the median write latency of the CRDT}
rival:
  with: {faults: ~}
  expect: refuted
  finding: >-
    Between nodes in one rack, it took {cost} as long.
