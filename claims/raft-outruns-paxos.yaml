version: 1
name: raft-outruns-paxos
claim:
  episodes: [S1.E10]
  topic: Consensus
  question: Is either Raft or Multi-Paxos clearly faster than the other?
  says: Either Raft or Multi-Paxos is clearly faster than the other.
  form: can
  stance: not-in-episode
  source: {heading: part 4}
  context: >-
    The episode holds that Raft is easier to understand and to implement, and lists performance among the grounds for
    choosing. It does not name a faster protocol.
  theory: With a stable leader, both need one round trip to a majority and one sync for a write. The ratio is 1.
  expect: refuted
  finding: >-
    With three nodes 5 ms apart and a stable leader, Raft had {raft} the latency of Multi-Paxos, because both need one
    round trip.
  piloted: true
setup: >-
  Three nodes that are 5 ms apart take 200 writes a second. Clearly faster means at least 20 % less latency. Both
  directions are tested. The delay of the links dominates, so this says little about processor cost.
plan:
  nodes: 3
  time_limit: 3s
  workload: {name: register, mix: {write: 1}}
  load: {concurrency: 12, rate: 200}
  faults:
    standing:
      - {fault: packets, shape: delay, target: all, delay: 5ms}
factors:
  winner:
    Raft is faster: {protocol: raft}
    Multi-Paxos is faster: {protocol: multipaxos}
checks:
  - {id: raft, measure: p50, against: {protocol: multipaxos}, most: 0.8, in: median, where: {winner: Raft is faster},
     label: the median latency of Raft relative to Multi-Paxos}
  - {measure: p50, against: {protocol: raft}, most: 0.8, in: median, where: {winner: Multi-Paxos is faster},
     label: the median latency of Multi-Paxos relative to Raft}
controls:
  - {measure: p50, with: {faults.standing.0.delay: 10ms}, against: {faults.standing.0.delay: 5ms}, least: 1.3,
     label: the median latency on 10 ms links relative to 5 ms links}
rival:
  with: {faults.standing.0: {fault: packets, shape: loss, target: all, share: 5}}
  expect: refuted
  finding: >-
    On links that lose 5 % of their packets, Raft had {raft} the median latency.
