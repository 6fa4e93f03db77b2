version: 1
name: pick-two
claim:
  episodes: [S1.E09]
  related: [S1.E04]
  topic: Consistency
  question: In a partition, can a store be linearizable and still answer every client?
  says: During a partition, a store can be linearizable and still answer every client.
  form: can
  stance: warns-against
  source: {statement: part 2}
  context: >-
    The episode presents the CAP theorem, and holds that the choice between consistency and availability arises during a
    partition.
  theory: >-
    Raft refuses the minority's clients, and the CRDT answers them with stale values. On a whole network Raft does both.
    The CRDT is not linearizable even then, although its stale reads are rare.
  expect: refuted
  finding: >-
    With two of five nodes cut off, Raft served {served:Raft} of their requests. The CRDT served {served:CRDT}, with a
    stale read in {stale:CRDT}.
  piloted: true
  changed: the experiment.
setup: >-
  Five nodes run Raft or a CRDT. The network is split so that n1 and n2 cannot reach the other three. Linearizable means
  that the store behaves like a single copy, so a read never misses an acknowledged write. The statement needs both: the
  minority's clients are served, and the history is linearizable.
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
checks:
  - {id: served, measure: served, node: "n1,n2", from: 3500ms, to: 4500ms, least: 99%, in: median, label: the share of the minority's requests served}
  - {id: stale, measure: invalid, checker: linearizable, most: 0, in: all, label: a stale read}
controls:
  - {measure: served, node: "n3,n4,n5", from: 3500ms, to: 4500ms, least: 90%, label: the share of the majority's requests that Raft served}
  - {measure: served, node: "n1,n2", from: 3500ms, to: 4500ms, least: 99%, with: {faults: ~},
     label: the share of requests that Raft served on a whole network}
rival:
  with: {protocol: raft, node.read-mode: local, workload.mix: {read: 4, write: 1}}
  factors: {}
  expect: refuted
  finding: >-
    Raft nodes that answer reads from their own state served {served}, with a stale read in {stale}.
