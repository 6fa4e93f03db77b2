version: 1
name: one-cut-link-is-harmless
claim:
  episodes: [S1b.E15]
  topic: Partitions and failures
  question: Does Raft serve everybody when one of the leader's links is cut?
  says: Raft serves everybody when only one of the leader's links is cut.
  form: always
  stance: not-in-episode
  source: {heading: part 1}
  context: The episode lists partial partitions as one kind, and says nothing more about them.
  theory: >-
    The leader keeps a majority, so the cluster looks healthy. Pre-vote stops the cut follower from starting an
    election, and it cannot reach the leader. Without pre-vote, elections go on until the node that reaches both others
    leads, which can take long.
  expect: refuted
  finding: >-
    With pre-vote, the Raft follower behind one cut link cannot replace the leader, so {unserved} of the two
    followers' requests went unserved. Without pre-vote, they recovered within 3 s in {plain.within}.
  piloted: true
setup: >-
  Three Raft nodes are led by n1. The link between n1 and n3 is cut, and n2 reaches both. Pre-vote lets a node start an
  election only if a majority has lost its leader too. Requests to n2 and n3 are counted from 3 s after the cut.
plan:
  nodes: 3
  time_limit: 8s
  workload: {name: register, mix: {read: 1, write: 1}}
  load: {concurrency: 6, rate: 100}
  client: {operation_timeout: 400ms}
  node: {election-timeout: 500ms, heartbeat: 50ms}
  faults:
    standing:
      - {fault: transfer, target: n1}
    events:
      - {at: 1s, for: 7s, fault: partition, shape: bridge, target: n2}
checks:
  - {id: unserved, measure: unserved, node: "n2,n3", from: 4s, to: 7500ms, most: 10%, in: median,
     label: the share of the followers' requests that got no answer}
controls:
  - {id: plain, measure: unserved, node: "n2,n3", from: 4s, to: 7500ms, most: 10%, in: some, with: {node.pre-vote: false},
     label: the share of the followers' requests that got no answer without pre-vote}
rival:
  with: {faults.events.0: {at: 1s, for: 7s, fault: packets, shape: loss, share: 30, target: "n1>n3,n3>n1"}}
  expect: refuted
  finding: >-
    When the link only loses 30 % of its packets, {unserved} went unserved.
