version: 1
name: one-crash-stops-consensus
claim:
  episodes: [S1.E09]
  related: [S1b.E14]
  topic: Consensus
  question: Does consensus carry on after one crash, in spite of the FLP theorem?
  depends_on: whether messages arrive within the timeouts
  says: With timeouts, consensus carries on after one crash, in spite of the FLP theorem.
  form: when
  stance: asserts
  source: {statement: part 1}
  context: >-
    Both episodes present the FLP theorem: without bounds on delays, no deterministic protocol is sure to reach
    agreement if one process may fail. They also explain that timeouts and randomness get around it in practice.
  theory: >-
    FLP says that some schedule never decides, and not that every schedule does. With timeouts, the two survivors elect
    a leader within about two election timeouts and serve again.
  expect: supported
  finding: >-
    Four seconds after their leader crashed, two Raft nodes of three completed operations at {rate:Raft}, and two of
    Multi-Paxos at {rate:Multi-Paxos}. One node alone reached {alone}.
  piloted: true
  changed: the question.
setup: >-
  The leader of three nodes is killed after 1 s and stays down. Successful operations are counted from 4 s after the
  crash.
plan:
  nodes: 3
  time_limit: 7s
  load: {concurrency: 6, rate: 100}
  client: {operation_timeout: 500ms}
  faults:
    events:
      - {at: 1s, for: 6s, fault: kill, target: leader}
factors:
  protocol:
    Raft: {protocol: raft}
    Multi-Paxos: {protocol: multipaxos}
checks:
  - {id: rate, measure: goodput, from: 5s, to: 6500ms, least: 30, label: the rate of successful operations 4 s after the crash}
controls:
  - {id: alone, measure: goodput, from: 5s, to: 6500ms, most: 0, with: {faults.events.0.target: majority},
     label: the rate of successful operations after two of three nodes crashed}
rival:
  with: {faults.standing: [{fault: packets, shape: delay, target: all, delay: 1500ms}], expect: {operations: 0, recovery: 60s}}
  expect: refuted
  finding: >-
    When messages take 1.5 s, which is longer than the timeouts allow for, they reached {rate}.
