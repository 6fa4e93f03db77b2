version: 1
name: one-crash-stops-consensus
claim:
  episodes: [S1.E09, S1b.E14]
  says: One crashed node makes agreement impossible.
  context: >-
    Both episodes present the FLP theorem: without bounds on delays, no deterministic protocol is sure to reach agreement if
    one process may fail. They also explain that timeouts and randomness get around it. The claim is the theorem read too literally.
  theory: >-
    FLP says that some schedule never decides, and not that every schedule does. With timeouts, the two survivors elect a
    leader within about two election timeouts and serve again.
  expect: refuted
setup: >-
  The leader of three nodes is killed after 1 s and stays down. Successful operations are counted from 4 s after the crash.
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
  - {measure: goodput, from: 5s, to: 6500ms, most: 0, label: the rate of successful operations 4 s after the crash}
controls:
  - {measure: goodput, from: 5s, to: 6500ms, most: 0, with: {faults.events.0.target: majority},
     label: the rate of successful operations after two of three nodes crashed}
