version: 1
name: slow-is-worse-than-dead
claim:
  episodes: [S1b.E08]
  topic: Partitions and failures
  question: Can a slow node delay clients more than a dead one?
  says: A slow node can delay clients more than a dead one.
  form: can
  stance: not-in-episode
  source: {heading: part 1}
  context: >-
    The episode holds that partial degradation is harder to detect than a plain failure. It does not compare their harm.
  theory: >-
    A dead leader is replaced. A slow leader still sends heartbeats, so it stays and delays every request by 200 to 400
    ms. A slow follower delays only its own clients, a third of all. A dead node answers none of its own, so it is worse
    by the share of requests served.
  expect: supported
  finding: >-
    On one machine, requests to Raft took {mean:the leader} as long with a leader 200 ms slow as with a dead one, and
    {mean:a follower} for a follower. But a slow follower's cluster served {served} as many requests.
  piloted: true
  changed: the question.
setup: >-
  One of three Raft nodes is either killed, or all its messages to its peers are 200 ms late. Requests go to random
  nodes. Latency is compared from 3 s after the fault began, when a failover would be over.
plan:
  nodes: 3
  time_limit: 6s
  workload: {name: register, keys: 16}
  load: {mode: open, concurrency: 6, rate: 60}
  client: {sticky: false, operation_timeout: 1s}
  faults:
    events:
      - {at: 500ms, for: 5500ms, fault: gray, shape: slow-peers, target: leader}
factors:
  victim:
    the leader: {}
    a follower: {faults.events.0.target: follower}
checks:
  - {id: mean, measure: mean, from: 3500ms, to: 5500ms, against: {faults.events.0.fault: kill, faults.events.0.shape: ~}, least: 5, in: median,
     label: the mean latency of answered requests with a slow node relative to a dead one}
controls:
  - {id: served, measure: served, from: 3500ms, to: 5500ms, with: {faults.events.0.target: follower},
     against: {faults.events.0.fault: kill, faults.events.0.shape: ~}, least: 1, label: the share served with a slow follower relative to a dead one}
  - {measure: elections, from: 500ms, most: 0, label: the number of elections while the leader was slow}
rival:
  with: {sim.delay: [50ms, 50ms]}
  expect: refuted
  finding: >-
    Between nodes 50 ms apart, they took {mean:the leader} as long with a slow leader.
