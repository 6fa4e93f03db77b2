version: 1
name: backoff-ends-storms
claim:
  episodes: [S2.E19]
  related: [S1b.E06, S1b.E18, S1b.E24]
  topic: Retries, breakers and timeouts
  question: Can exponential back-off with jitter end a retry storm?
  says: Exponential back-off with jitter can end a retry storm.
  form: can
  stance: asserts
  source: {statement: the opening}
  context: >-
    The episode blames naive retries for an outage, and credits exponential back-off with jitter as the cure. Its
    listing starts at 1 s and makes three attempts.
  theory: >-
    Back-off delays retries but does not reduce their number. If new requests keep arriving, the load stays at 120 x 3,
    which is 1.8 times the capacity. A fixed set of clients sends nothing new while it waits, so its load falls. A
    budget of 10 % limits the load to 120 x 1.1.
  expect: supported
  finding: >-
    After a server at 60 % load stalled for 1 s, 50 fixed clients were served {served:50 fixed clients} with back-off
    from 1 s and {at-once} without. While new clients kept arriving, back-off served {served:new clients keep
    arriving}, and a retry budget {budget}.
  piloted: true
  changed: the question.
setup: >-
  One server can answer 200 requests a second and gets 120. A client waits 100 ms for an answer and tries up to three
  times, with the delays of the episode's listing. The server is frozen for 1 s. It then has a backlog, so new requests
  time out and are sent again. This is a retry storm.

  Either requests arrive whatever happens to earlier ones, or 50 clients each send one at a time. With a retry budget,
  all clients together earn one retry for every ten successes.
plan:
  protocol: service
  nodes: 1
  time_limit: 16s
  node: {workers: 1, service-time: 5ms, service-law: exponential}
  workload: {name: register, keys: 8, concurrency_per_key: 1024, mix: {read: 1}}
  load: {mode: open, concurrency: 100, rate: 120}
  client: {attempts: 3, attempt_timeout: 100ms, operation_timeout: 5s, backoff: {first: 1s, most: 60s, jitter: equal}}
  faults:
    events:
      - {at: 1s, for: 1s, fault: pause, target: n1}
  expect: {operations: 0, recovery: 60s}    # a collapse is a result, not a vacuous run
runs: {sim: 30, real: 6}
factors:
  clients:
    new clients keep arriving: {}
    50 fixed clients: {load: {mode: closed, concurrency: 50, rate: 120}}
checks:
  - {id: served, measure: served, from: 10s, to: 12s, least: 90%, in: median, label: the share of requests served 8 s after the pause}
controls:
  - {measure: served, to: 700ms, least: 90%, label: the share of requests served before the pause}
  - {id: budget, measure: served, from: 10s, to: 12s, least: 90%, with: {client.backoff: ~, client.budget: 10%},
     label: the share of requests served 8 s after the pause with a retry budget}
  - {id: at-once, measure: served, from: 10s, to: 12s, most: 20%, with: {client.backoff: ~, load: {mode: closed, concurrency: 50, rate: 120}},
     label: the share of the fixed clients' requests served 8 s after the pause with immediate retries}
rival:
  with: {faults.events.0.for: 250ms}
  factors: {}
  expect: supported
  finding: >-
    After a stall of only 250 ms, back-off served {served} although new clients kept arriving.
