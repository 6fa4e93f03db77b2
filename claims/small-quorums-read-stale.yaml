version: 1
name: small-quorums-read-stale
claim:
  episodes: [S1b.E13]
  related: [S1b.E30]
  topic: Consistency
  question: Does reading and writing at one node of three give fast but stale reads?
  says: Reading and writing at one node of three buys fast reads with stale ones.
  form: when
  stance: not-in-episode
  source: {heading: part 2}
  context: >-
    The episode holds that consistency is a range of settings, and names Cassandra's tunable consistency. It does not
    speak of quorums.
  theory: >-
    With quorums of one, a node answers from its own copy and waits for nobody. A write reaches the others 10 ms after
    it is acknowledged, and a read in between is stale. Quorums of two overlap, and cost a round trip of 20 ms.
  expect: supported
  finding: >-
    On three quorum nodes, reads and writes at one node each made reads take {fast}, and they were stale in {stale}.
    With two nodes each, reads took {slow} and were stale in {fresh}.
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
rival:
  with: {node.write-quorum: 2}
  expect: refuted
  finding: >-
    With writes at two nodes and reads at one, reads took {fast} and were stale in {stale}. That is still unsafe, but
    these even links reach both peers at once.
