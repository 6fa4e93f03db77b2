version: 1
name: distance-sets-latency
claim:
  episodes: [S1.E02]
  topic: Consensus
  question: Does a write by consensus take a round trip to a majority?
  says: A write by consensus takes at least one round trip to a majority.
  form: when
  stance: not-in-episode
  source: {heading: part 1}
  context: >-
    The episode holds that distance sets latency, and that moving data closer to users is paid for with consistency. It
    does not discuss majorities.
  theory: >-
    The leader and its nearest peer are a majority of three. So a write takes one round trip to that peer, 20 or 50 ms,
    plus a disk sync. The distant third node does not matter.
  expect: supported
  finding: >-
    A write at the leader of three Raft nodes took {near} with the nearest peer 20 ms away by round trip, and {far}
    with 50 ms.
  piloted: true
setup: >-
  Three Raft nodes, led by n1. The round trip to n3 takes 100 ms, and that to n2 takes 20 or 50 ms. Only writes that are
  sent straight to the leader are measured.
plan:
  nodes: 3
  time_limit: 3s
  workload: {name: causal-register}
  load: {concurrency: 6, rate: 100}
  faults:
    standing:
      - {fault: transfer, target: n1}
      - {fault: packets, shape: delay, target: n3, delay: 50ms}
      - {fault: packets, shape: delay, target: "n1>n2,n2>n1", delay: 10ms}
factors:
  distance:
    20 ms round trip: {}
    50 ms round trip: {faults.standing.2.delay: 25ms}
checks:
  - {id: near, measure: p50, f: write, node: n1, least: 20ms, where: {distance: 20 ms round trip}, label: the median write latency}
  - {id: far, measure: p50, f: write, node: n1, least: 50ms, where: {distance: 50 ms round trip}, label: the median write latency}
controls:
  - {measure: p50, f: write, node: n1, most: 10ms, with: {protocol: crdt, faults.standing.0: ~},
     label: "the median write latency of a CRDT, which waits for no peer"}
rival:
  with: {protocol: multipaxos}
  expect: supported
  finding: >-
    With Multi-Paxos it took {near} and {far}.
