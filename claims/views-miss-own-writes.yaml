version: 1
name: views-miss-own-writes
claim:
  episodes: [S1.E16, S1b.E26]
  topic: Consistency
  question: Can a client that reads from a lagging view miss its own writes?
  says: A client that reads from a lagging view misses its own writes.
  form: can
  stance: not-in-episode
  source: {heading: part 2}
  context: >-
    Both episodes present read models (CQRS), which follow an event log. Neither says what a reader may miss.
  theory: >-
    The leader and its near follower acknowledge a write at once. The far follower applies it 50 or 200 ms later. A
    client that reads there in between gets the old value.
  expect: supported
  finding: >-
    With one Raft follower's view 50 ms behind, clients that move between nodes lost a session guarantee in {missed:50
    ms}. With reads that ask the leader, they did in {asked}.
  piloted: true
setup: >-
  Raft's log is the event log, and each node's state is a view of it. With read-mode local, any node answers reads
  from its own state. Messages to n3 are late. Each request goes to a random node, and a checker tests the session
  guarantees, such as reading one's own writes.
plan:
  nodes: 3
  time_limit: 3s
  node: {read-mode: local}
  workload: {name: causal-session, writes_per_key: 256}
  load: {concurrency: 4, rate: 100}
  client: {operation_timeout: 1s, sticky: false}
  faults:
    standing:
      - {fault: transfer, target: n1}
      - {fault: packets, shape: delay, target: "n1>n3", delay: 50ms}
factors:
  lag:
    50 ms: {}
    200 ms: {faults.standing.1.delay: 200ms}
checks:
  - {id: missed, measure: invalid, least: 1, label: a broken session guarantee}
controls:
  - {id: asked, measure: invalid, most: 0, in: all, with: {node.read-mode: read-index},
     label: a broken session guarantee with reads that ask the leader}
rival:
  with: {client.sticky: true}
  expect: refuted
  finding: >-
    Clients that keep to one node lost one in {missed}.
