version: 1
name: ring-keeps-sessions
claim:
  episodes: [S2.E25]
  related: [S2.E26]
  topic: Load balancing
  question: With consistent hashing, do sessions keep their server when another one fails?
  illustration: true
  says: With consistent hashing, sessions keep their server when another server fails.
  form: always
  stance: asserts
  source: {statement: part 1}
  context: The episode recommends consistent hashing for session affinity with fault tolerance.
  theory: >-
    A server that leaves a ring frees only its own arcs. With a hash modulo the number of servers, three quarters of
    the other sessions move when five servers become four.
  expect: supported
  finding: >-
    When one of five servers on a ring failed, its {rescued} sessions of 100 moved to the others, and {displaced} other
    sessions changed their server.
  piloted: true
setup: The balancer n1 drops a server that does not answer within 50 ms. n3 is killed after 2 s.
plan:
  nodes: 6
  time_limit: 4s
  maelstrom:
    bin: programs/ring.py
    args: [rule=ring, points_per_server=100, sessions=100, rate=250, timeout_ms=50]
    workload: none
    latency: 1ms
  faults:
    events:
      - {at: 2s, for: 2s, fault: kill, target: n3}
runs: 12
checks:
  - {id: displaced, measure: own, name: displaced, of: sum, most: 0, label: the number of sessions that left a healthy server}
controls:
  - {id: rescued, measure: own, name: rescued, of: sum, least: 5, in: all, label: the number of sessions that left the failed server}
rival:
  with: {maelstrom.args.0: rule=modulo}
  expect: refuted
  finding: With the hash modulo the number of servers, {displaced} of the 100 sessions left a healthy server.
