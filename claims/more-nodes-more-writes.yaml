version: 1
name: more-nodes-more-writes
claim:
  episodes: [S1b.E35]
  related: [S1b.E36]
  topic: Consensus
  question: Do more replicas give more write throughput?
  says: More replicas give more write throughput.
  form: always
  stance: not-in-episode
  source: {heading: its list of topics}
  context: >-
    The episode is only an outline, which names the Universal Scalability Law. Nothing is saturated here, so this does
    not test that law.
  theory: >-
    Every write goes through the leader and takes one round trip to a majority, whatever its size. The ratio is 1.
  expect: refuted
  finding: >-
    With 21 clients that wait for each answer, seven Raft nodes had {rate} the writes of three. The round trips set
    that rate, and no node was saturated.
  piloted: true
  changed: the experiment.
setup: >-
  21 clients write to the leader of Raft nodes that are 10 ms apart, as fast as they are answered. The cluster has 7
  nodes or 3.
plan:
  nodes: 7
  time_limit: 3s
  workload: {name: register, keys: 32, mix: {write: 1}}
  load: {concurrency: 21, rate: 0}
  client: {nodes: n1}
  faults:
    standing:
      - {fault: transfer, target: n1}
      - {fault: packets, shape: delay, target: all, delay: 10ms}
checks:
  - {id: rate, measure: goodput, from: 500ms, against: {nodes: 3}, least: 1.2, in: median, label: the write rate of 7 nodes relative to 3}
controls:
  - {measure: goodput, from: 500ms, with: {nodes: 3, load.concurrency: 42}, against: {load.concurrency: 21}, least: 1.5,
     label: the write rate of 42 clients relative to 21}
rival:
  with: {protocol: quorum, client: ~, faults.standing.0: ~}
  expect: refuted
  finding: >-
    Seven quorum nodes, which have no leader, had {rate} the writes of three.
