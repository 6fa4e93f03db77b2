version: 1
name: strong-costs-tenfold
claim:
  episodes: [S1b.E16]
  topic: Consistency
  question: Does strong consistency always need ten times the traffic of eventual consistency?
  says: Strong consistency needs ten times the network traffic of eventual consistency.
  form: always
  stance: not-in-episode
  source: {heading: part 1}
  context: >-
    The episode compares monthly bills, which are ten times higher for strong consistency. Money is not tested here, and
    traffic is only one part of it.
  theory: >-
    Both stores copy each write to each node and sync it there. A CRDT answers a read locally, and Raft asks a majority.
    So the ratio is near 2 with half reads, and grows with the share and the rate of reads.
  expect: refuted
  finding: >-
    Three Raft nodes that confirm each read with a majority sent {bytes:half reads} the bytes of a CRDT when half the
    operations were reads, and {bytes:99 % reads} with 99 % reads at 1,000 a second.
  piloted: true
  changed: the experiment.
setup: >-
  Three nodes take the same operations with Raft and with a CRDT, and the bytes between them are counted. The load is
  200 a second with half reads, or 1,000 a second with 99 % reads.
plan:
  nodes: 3
  time_limit: 3s
  workload: {name: causal-register}
  load: {concurrency: 6, rate: 200}
factors:
  load:
    half reads: {}
    99 % reads: {workload: {name: register, mix: {read: 99, write: 1}}, load: {concurrency: 12, rate: 1000}}
checks:
  - {id: bytes, measure: bytes, against: {protocol: crdt}, least: 10, in: median, label: the traffic of Raft relative to the CRDT}
controls:
  - {measure: goodput, against: {protocol: crdt}, least: 0.9, most: 1.1, label: the work done by Raft relative to the CRDT}
  - {measure: syncs, against: {protocol: crdt}, least: 0.5, most: 2, label: the number of syncs of Raft relative to the CRDT}
rival:
  with: {node.read-mode: lease, client.nodes: n1, faults.standing: [{fault: transfer, target: n1}]}
  checks:
    - {id: bytes, measure: bytes, against: {protocol: crdt, node: ~, faults: ~}, least: 10, in: median,
       label: the bytes relative to a CRDT}
  expect: refuted
  finding: >-
    With reads under the leader's lease, Raft sent {bytes:99 % reads} the bytes at 99 % reads.
