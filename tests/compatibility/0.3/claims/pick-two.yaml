version: 1
name: pick-two
claim:
  episodes: [S1.E09, S1.E04]
  says: A store can be linearizable and still answer every client.
  context: >-
    S1.E09 presents the CAP theorem, and holds that the choice between consistency and availability arises during a partition.
    S1.E04 holds that no new technology will remove that choice.
  theory: >-
    Raft does both while the network is whole. In a partition it refuses the minority's clients. The CRDT answers them with
    stale values. It may also give a stale read without a partition, but rarely.
  expect: depends
setup: >-
  Five nodes run Raft or a CRDT. The network is either whole, or split so that n1 and n2 cannot reach the other three.
  Linearizable means that the store behaves like a single copy, so a read never misses an acknowledged write.
  The claim needs both: the clients of n1 and n2 are served, and the history is linearizable.
plan:
  nodes: 5
  time_limit: 5s
  workload: {name: register, keys: 4, mix: {read: 1, write: 1}}
  load: {concurrency: 10, rate: 100}
  client: {operation_timeout: 400ms}
  faults:
    events:
      - {at: 500ms, for: 4500ms, fault: partition, shape: halves, target: "n1,n2"}
factors:
  store:
    Raft: {protocol: raft}
    CRDT: {protocol: crdt}
  network:
    split: {}
    whole: {faults: ~}
checks:
  - {measure: served, node: "n1,n2", from: 3500ms, to: 4500ms, least: 99%, label: the share of requests served at n1 and n2}
  - {measure: invalid, checker: linearizable, most: 0, in: all, label: a stale read}
controls:
  - {measure: served, node: "n3,n4,n5", from: 3500ms, to: 4500ms, least: 90%, label: the share of requests served on the majority side}
