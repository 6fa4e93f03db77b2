version: 1
name: small-quorums-read-stale
claim:
  episodes: [S1b.E13]
  related: [S1b.E30]
  topic: Consistency
  says: Quorums that do not overlap buy fast reads with stale ones.
  form: when
  stance: asserts
  context: >-
    The episode holds that consistency is a range of settings, and gives Cassandra's tunable consistency as an
    example.
  theory: >-
    With quorums of one, a node answers from its own copy and waits for nobody. A write reaches the others 10 ms after
    it is acknowledged, and a read in between is stale. Quorums of two overlap, and cost a round trip of 20 ms.
  expect: supported
  finding: >-
    With quorums of one in three, reads took {fast} and were stale in {stale}. With two, they took {slow} and were
    stale in {fresh}.
  piloted: true
setup: >-
  Three nodes each have a copy of every key, and messages take 10 ms. Each read and each write waits for one node,
  which is the one that the client asks. A checker tests that the history is linearizable.
plan:
  protocol: quorum
  nodes: 3
  time_limit: 3s
  node: {read-quorum: 1, write-quorum: 1}
  workload: {name: register, keys: 4, mix: {read: 4, write: 1}}
  load: {concurrency: 6, rate: 100}
  faults:
    standing:
      - {fault: packets, shape: delay, target: all, delay: 10ms}
checks:
  - {id: fast, measure: p50, f: read, most: 5ms, label: the median read latency}
  - {id: stale, measure: invalid, checker: linearizable, least: 1, label: a stale read}
controls:
  - {id: slow, measure: p50, f: read, least: 20ms, in: median, with: {node: {read-quorum: 2, write-quorum: 2}},
     label: the median read latency with quorums of two}
  - {id: fresh, measure: invalid, most: 0, in: all, with: {node: {read-quorum: 2, write-quorum: 2}}, label: a stale read with quorums of two}
