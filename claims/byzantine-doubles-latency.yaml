version: 1
name: byzantine-doubles-latency
claim:
  episodes: [S1.E11]
  related: [S1b.E14]
  topic: Byzantine faults
  question: Does Byzantine agreement double the latency of a write?
  depends_on: whether you compare with Raft's leader or a follower
  says: Byzantine agreement doubles the latency of a write.
  form: when
  stance: not-in-episode
  source: {heading: part 1}
  context: >-
    The episode holds that Byzantine fault tolerance is costly, and gives no figure for this cost.
  theory: >-
    A Tendermint write waits for four messages in turn: the request, the proposal, the prevotes and the precommits. In
    one height of four, the client's node proposes, and three are enough. A write at Raft's leader waits for two.
  expect: supported
  finding: >-
    With one client and four nodes on links of 10 and 25 ms, a Tendermint write took {slow} as long as one at Raft's
    leader.
  piloted: true
setup: >-
  One client writes at n1, one of four nodes. Every message takes 10 or 25 ms. In the runs with Raft, n1 is the
  leader.
plan:
  protocol: tendermint
  nodes: 4
  time_limit: 3s
  workload: {name: register, mix: {write: 1}}
  load: {concurrency: 1, rate: 8}
  faults:
    standing:
      - {fault: packets, shape: delay, target: all, delay: 10ms}
  expect: {operations: 10}
runs: {sim: 30, real: 6}
factors:
  links:
    10 ms: {}
    25 ms: {faults.standing.0.delay: 25ms}
checks:
  - {id: slow, measure: p50, against: {protocol: raft, faults.standing.1: {fault: transfer, target: n1}}, least: 1.7, most: 2.5,
     label: the median write latency relative to Raft}
controls:
  - {measure: p50, least: 40ms, most: 60ms, label: the median write latency on links of 10 ms}
rival:
  factors: {}
  checks:
    - {id: slow, measure: p50, against: {protocol: raft, faults.standing.1: {fault: transfer, target: n2}}, least: 1.7,
       label: the latency of a write relative to one at a Raft follower}
  expect: refuted
  finding: >-
    Against a write at a Raft follower, it took {slow} as long.
