version: 1
name: slow-is-worse-than-dead
claim:
  episodes: [S1b.E08]
  says: A slow node hurts more than a dead one.
  context: The episode holds that partial degradation is harder to detect and to handle than a plain failure.
  theory: >-
    A dead leader is replaced. A slow leader still sends heartbeats, so it stays and delays every request by 200 to 400 ms.
    A slow follower is outside the majority, and delays only its own clients.
  expect: depends
setup: >-
  One of three Raft nodes is either killed, or all its messages to its peers are 200 ms late. Requests go to random nodes.
  Latency is compared from 3 s after the fault began, when a failover would be over.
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
  - {measure: p50, from: 3500ms, to: 5500ms, against: {faults.events.0.fault: kill, faults.events.0.shape: ~}, least: 5,
     label: the median latency with a slow node relative to a dead one}
controls:
  - {measure: elections, from: 500ms, most: 0, label: the number of elections while the leader was slow}
