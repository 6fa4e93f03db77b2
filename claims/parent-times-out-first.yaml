version: 1
name: parent-times-out-first
claim:
  episodes: [S2.E20]
  related: [S1b.E23]
  topic: Retries, breakers and timeouts
  question: Is it harmless if a caller times out before a single call beneath it?
  depends_on: whether that call has a fallback
  says: A caller loses nothing if its timeout is less than that of a single call beneath it.
  form: always
  stance: not-in-episode
  source: {statement: part 2}
  context: >-
    The episode wants a parent's timeout below the sum of its children's. That is about several calls, and
    parent-within-sum tests it.
  theory: >-
    A fallback begins when its call has timed out. A parent that gives up before that never sees the fallback's
    answer.
  expect: refuted
  finding: >-
    A service that falls back after waiting 200 ms for a frozen dependency served {shorter} if its caller waited 150
    ms, and {longer} if it waited 300 ms.
  piloted: true
  changed: the question.
setup: >-
  n1 calls n2, and n2 calls n3. n2 waits 200 ms for n3, and then answers without it. n1 waits 150 ms for n2. n3 is
  frozen.
plan:
  protocol: service
  nodes: 3
  time_limit: 5s
  node: {calls: "n1>n2,n2>n3?", call-timeout: "n1=150ms,n2=200ms", workers: 64, service-time: 1ms}
  workload: {name: register, keys: 16, concurrency_per_key: 64, mix: {read: 1}}
  load: {mode: open, concurrency: 20, rate: 50}
  client: {nodes: n1}
  faults:
    events:
      - {at: 1s, for: 4s, fault: pause, target: n3}
  expect: {operations: 0}
runs: {sim: 20, real: 6}
checks:
  - {id: shorter, measure: served, from: 2s, to: 4s, least: 90%, in: median, label: the share of requests served}
controls:
  - {id: longer, measure: served, from: 2s, to: 4s, least: 90%, with: {node.call-timeout: "n1=300ms,n2=200ms"},
     label: the share of requests served when the parent waits 300 ms}
rival:
  with: {node.calls: "n1>n2,n2>n3"}
  checks:
    - {id: shorter, measure: unserved, from: 2s, to: 4s, against: {node.call-timeout: "n1=300ms,n2=200ms"}, most: 1.1,
       in: median, label: the share unserved relative to a parent that waits 300 ms}
  expect: supported
  finding: >-
    Without a fallback, the shorter timeout left {shorter} as many requests unserved as the longer one.
