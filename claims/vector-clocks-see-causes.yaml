version: 1
name: vector-clocks-see-causes
claim:
  episodes: [S1.E14]
  topic: Clocks and locks
  question: Do vector clocks detect concurrent writes that Lamport timestamps miss?
  illustration: true
  says: Vector clocks tell whether one write led to another, and Lamport timestamps do not.
  form: when
  stance: asserts
  source: {statement: the opening}
  context: The episode says that Lamport timestamps tell when, and vector clocks why.
  theory: >-
    Two vectors are incomparable exactly if their writes are concurrent. Lamport's clock gives most concurrent writes
    different numbers, so one seems to follow the other.
  expect: supported
  finding: >-
    Three nodes each wrote ten times a second, with messages that take 50 ms on average. On whether two writes were
    concurrent, vector clocks were wrong for {vector} % of the pairs, and Lamport timestamps for {lamport} %.
  piloted: true
setup: >-
  A node compares each write that it receives with its own last one. Each write also carries the names of all writes in
  its past, which is the truth. Equal Lamport timestamps count as concurrent.
plan:
  nodes: 3
  time_limit: 5s
  maelstrom: {bin: programs/causes.py, args: [writes_per_second=10], workload: none, latency: 50ms, latency_dist: exponential}
runs: 20
checks:
  - {id: vector, measure: own, name: vector_wrong, most: 0, in: all, label: the percentage that vector clocks misjudge}
  - {id: lamport, measure: own, name: lamport_wrong, least: 5, label: the percentage that Lamport timestamps misjudge}
controls:
  - {measure: own, name: lamport_wrong, most: 2, with: {maelstrom.latency: 0ms},
     label: the percentage that Lamport timestamps misjudge if messages take no time}
rival:
  with: {maelstrom.args.0: writes_per_second=0.2, time_limit: 250s}
  expect: refuted
  finding: >-
    With a write every 5 s, Lamport timestamps were wrong for {lamport} % in the median run, because writes were
    seldom concurrent.
