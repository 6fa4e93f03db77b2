version: 1
name: strong-costs-tenfold
claim:
  episodes: [S1b.E16]
  says: Strong consistency needs ten times the network and disk work of eventual consistency.
  context: >-
    The episode opens with monthly costs that are ten times higher for strong than for eventual consistency, and counts
    infrastructure, latency and operations among the causes. The claim tests the infrastructure alone.
  theory: Both stores copy each write to each node and sync it there. The work is of the same order.
  expect: refuted
setup: Three nodes take the same 200 operations a second with Raft and with a CRDT. Bytes between nodes and disk syncs are counted.
plan:
  nodes: 3
  time_limit: 3s
  workload: {name: causal-register}
  load: {concurrency: 6, rate: 200}
factors:
  resource:
    network: {}
    disk: {}
checks:
  - {measure: bytes, against: {protocol: crdt}, least: 10, where: {resource: network}, label: the traffic of Raft relative to the CRDT}
  - {measure: syncs, against: {protocol: crdt}, least: 10, where: {resource: disk}, label: the number of syncs of Raft relative to the CRDT}
controls:
  - {measure: goodput, against: {protocol: crdt}, least: 0.9, most: 1.1, label: the work done by Raft relative to the CRDT}
