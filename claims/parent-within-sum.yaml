version: 1
name: parent-within-sum
claim:
  episodes: [S2.E20]
  related: [S1b.E23]
  topic: Retries, breakers and timeouts
  question: Is it safe for a caller to time out before the sum of the timeouts beneath it?
  depends_on: whether it passes its deadline on
  says: A caller's timeout should be less than the sum of the timeouts of the calls beneath it.
  form: when
  stance: asserts
  source: {statement: part 2}
  context: >-
    The episode gives this rule in one list with timeout budgets and passing deadlines on, so our caller passes its
    deadline on. We count the rule as sound if it loses no request and no answer of a healthy dependency, and keeps
    the wait below that sum.
  theory: >-
    The sum is reached only if every call times out. The deadline then shortens the last call, and its fallback still
    reaches the caller in time.
  expect: supported
  finding: >-
    A service with three calls in sequence, each with 200 ms and a fallback, served {served} % within its caller's
    deadline of 500 ms, with one to three of them frozen. The caller passed that deadline on. With two frozen,
    a page still had {parts} part, from the healthy one.
  piloted: true
  changed: the experiment.
setup: >-
  n1 calls n2, which calls n3, n4 and n5 one after another. A request for which no time is left to make any call
  counts as not served.
plan:
  nodes: 5
  time_limit: 4s
  maelstrom:
    bin: programs/timeouts.py
    args: [parent_ms=500, passes_deadline=yes, child_ms=200, rate=20]
    workload: none
    latency: 1ms
  faults:
    events:
      - {at: 500ms, for: 3500ms, fault: pause, target: n3}
runs: 12
factors:
  frozen:
    one frozen: {}
    two frozen: {faults.events.0.target: "n3,n4"}
    three frozen: {faults.events.0.target: "n3,n4,n5"}
checks:
  - {id: served, measure: own, name: served, from: 2s, to: 3500ms, least: 99, label: the percentage of requests served}
  - {measure: own, name: waited, of: max, from: 2s, to: 3500ms, most: 499, label: the longest wait in ms}
  # A page of fallbacks alone counts as served, so these show a timeout that cuts off a healthy dependency.
  - {measure: own, name: parts, from: 2s, to: 3500ms, least: 1.99, where: {frozen: one frozen},
     label: the parts of a page that came from its two healthy dependencies}
  - {id: parts, measure: own, name: parts, from: 2s, to: 3500ms, least: 0.99, where: {frozen: two frozen},
     label: the parts of a page that came from its healthy dependency}
controls:
  - {measure: own, name: served, from: 2s, to: 3500ms, most: 1, with: {maelstrom.args.0: parent_ms=5},
     label: the percentage of requests served with a timeout of 5 ms}
  - {measure: own, name: parts, from: 2s, to: 3500ms, most: 0.01, with: {maelstrom.args.0: parent_ms=150},
     label: the parts of a page with one frozen and a timeout of 150 ms}
  - {measure: own, name: waited, from: 2s, to: 3500ms, least: 600,
     with: {maelstrom.args.0: parent_ms=700, faults.events.0.target: "n3,n4,n5"},
     label: the wait in ms with three frozen and a timeout of 700 ms}
rival:
  with: {maelstrom.args.1: passes_deadline=no}
  expect: depends
  finding: >-
    If the deadline is not passed on, it served {served:two frozen} % with two frozen, and {served:three frozen} % with
    three.
