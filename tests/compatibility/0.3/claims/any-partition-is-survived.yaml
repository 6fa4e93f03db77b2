version: 1
name: any-partition-is-survived
claim:
  episodes: [S1b.E15]
  says: When its leader loses contact, a Raft cluster carries on without it, whatever the shape of the partition.
  context: >-
    The episode holds that many systems handle partitions less well than they claim, and that partial and one-way partitions
    need tests of their own. The claim is the belief that it warns against.
  theory: >-
    A leader that can send but not receive keeps its followers from holding an election, and commits nothing. Check-quorum
    makes it step down. After a clean cut the followers hear nothing, and elect a leader either way.
  expect: depends
setup: >-
  The leader of three Raft nodes is either cut off in both directions, or deaf: its messages arrive, and those to it are lost.
  With check-quorum, a leader steps down when it has not heard from a majority. Requests to the other two nodes are counted from
  3 s after the cut. The two environments differ in their transport. Real nodes use TCP, which stops sending when no
  acknowledgement arrives, so a deaf leader soon falls silent too and the others elect a new one. The simulator delivers each
  message on its own, as UDP would, so its deaf leader is still heard.
plan:
  nodes: 3
  time_limit: 6s
  workload: {name: register, mix: {read: 1, write: 1}}
  load: {concurrency: 6, rate: 100}
  client: {operation_timeout: 400ms}
  node: {election-timeout: 500ms, heartbeat: 50ms}
  faults:
    standing:
      - {fault: transfer, target: n1}
    events:
      - {at: 1s, for: 5s, fault: partition, shape: isolate-one, target: n1}
factors:
  cut:
    clean cut: {}
    deaf leader: {faults.events.0: {at: 1s, for: 5s, fault: packets, shape: loss, share: 100, target: "n2>n1,n3>n1"}}
  check-quorum:
    with check-quorum: {node.check-quorum: true}
    without check-quorum: {node.check-quorum: false}
checks:
  - {measure: served, node: "n2,n3", from: 4s, to: 5500ms, least: 90%, label: the share of requests served by the other two nodes}
controls:
  - {measure: served, to: 800ms, least: 99%, label: the share of requests served before the cut}
