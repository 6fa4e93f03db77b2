version: 1
name: breaker-ends-overload
claim:
  episodes: [S2.E17]
  related: [S1b.E21]
  topic: Retries, breakers and timeouts
  question: Can a circuit breaker prevent a lasting outage?
  depends_on: how long it stays open
  says: A circuit breaker can prevent a lasting outage.
  form: can
  stance: asserts
  source: {statement: the opening}
  context: >-
    The episode opens with an outage that a circuit breaker prevented. The kind of outage, an overload after a stall,
    is our choice.
  theory: >-
    Without a breaker, 120 x 3 attempts a second exceed the capacity of 200, and nothing is served. The breaker stops
    the traffic for 2 s, and the backlog drains. At 90 % load, chance queues soon cause timeouts again, so the breaker
    keeps opening.
  expect: supported
  finding: >-
    After a stall at 60 % load, with a timeout of 100 ms and three attempts, one server served {served:60 % load} of its
    requests behind a breaker that opens for 2 s, and {none} without. At 90 % load the breaker was enough in only {served.within:90 % load}.
  piloted: true
  changed: the experiment.
setup: >-
  One server can answer 200 requests a second and gets 120 or 180. A client waits 100 ms for an answer and tries up to
  three times. The server is frozen for 1 s. It then has a backlog, so new requests time out and are sent again. A
  circuit breaker in the client opens when 5 of the last 20 attempts have failed. For 2 s it then refuses all requests.
  After that it lets one trial request through, and closes if that succeeds.
plan:
  protocol: service
  nodes: 1
  time_limit: 10s
  node: {workers: 1, service-time: 5ms, service-law: exponential}
  workload: {name: register, keys: 8, concurrency_per_key: 64, mix: {read: 1}}
  load: {mode: open, concurrency: 20, rate: 120}
  client:
    attempts: 3
    attempt_timeout: 100ms
    operation_timeout: 1s
    breaker: {per: node, failures: 5, of: 20, open: 2s}
  faults:
    events:
      - {at: 1s, for: 1s, fault: pause, target: n1}
  expect: {operations: 0, recovery: 60s}    # a collapse is a result, not a vacuous run
factors:
  load:
    60 % load: {}
    90 % load: {load.rate: 180}
checks:
  - {id: served, measure: served, from: 7s, to: 9s, least: 90%, in: median, label: the share of requests served 5 s after the pause}
controls:
  - {measure: served, to: 700ms, least: 90%, label: the share of requests served before the pause}
  - {id: none, measure: served, from: 7s, to: 9s, most: 20%, with: {client.breaker: ~},
     label: the share of requests served 5 s after the pause without a breaker}
rival:
  with: {client.breaker.open: 60s}
  factors: {}
  expect: refuted
  finding: >-
    A breaker that opens for the 60 s of the episode's listing still refused requests 5 s after the stall, so {served}
    was served.
