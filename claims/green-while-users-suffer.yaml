version: 1
name: green-while-users-suffer
claim:
  episodes: [S1b.E08]
  topic: Partitions and failures
  question: Can every health check pass while clients suffer?
  says: Every health check can pass while clients suffer.
  form: can
  stance: asserts
  source: {statement: the opening}
  context: The episode describes gray failures, in which monitoring and customers see different things.
  theory: >-
    A health check needs neither a peer nor a disk sync, and a write needs both. So the checks pass while the 99th
    percentile of latency rises more than tenfold.
  expect: supported
  finding: >-
    With slow links or disks under three Raft nodes, every health check passed while clients suffered in
    {gray.within}.
  piloted: true
setup: >-
  Three Raft nodes. For 3 s, either the leader's messages to its peers are 200 ms late, or disk syncs take up to 300 ms.
  It is a gray failure if every health check passes while the 99th percentile of latency is ten times the usual, or a
  fifth of requests fail.
environments: [real]
plan:
  nodes: 3
  time_limit: 8s
  load: {concurrency: 12, rate: 200}
  faults:
    events:
      - {at: 4s, for: 3s, fault: gray, shape: slow-peers, target: leader}
factors:
  fault:
    slow links: {}
    slow disks: {faults.events.0.shape: slow-sync, faults.events.0.target: all}
checks:
  - {id: gray, measure: gray, least: 1, label: the number of gray failures}
controls:
  - {measure: gray, most: 0, with: {faults.events.0.fault: kill, faults.events.0.shape: ~},
     label: "the number of gray failures when the leader is killed, which a health check sees"}
rival:
  with: {faults.events.0.target: follower}
  factors: {}
  environments: [real]
  expect: supported
  finding: >-
    With only a follower's links slow, that happened in {gray.within}.
