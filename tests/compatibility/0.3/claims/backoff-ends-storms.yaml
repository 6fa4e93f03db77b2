version: 1
name: backoff-ends-storms
claim:
  episodes: [S2.E19, S1b.E18, S1b.E24]
  says: Gentler retries end a retry storm.
  context: >-
    S2.E19 blames naive retries for outages and recommends exponential back-off with jitter. S1b.E18 is about feedback
    loops that run away or damp themselves. S1b.E24 is only an outline, which lists both back-off and retry budgets.
  theory: >-
    Back-off delays retries but does not reduce their number. New requests keep arriving, so the load stays at 120 x 3,
    which is 1.8 times the capacity, and nothing is served. A budget of 10 % limits the load to 120 x 1.1, which is 0.66
    times the capacity. The backlog drains in about 2 s.
  expect: depends
setup: >-
  One server can answer 200 requests a second and gets 120. A client waits 100 ms for an answer and tries up to three
  times. The server is frozen for 1 s. It then has a backlog, so new requests time out and are sent again. This is a
  retry storm: the server stays busy with requests that nobody waits for any more. With back-off and jitter, a client
  waits a random time before each retry: up to 200 ms before the first and up to 400 ms before the second. With a retry
  budget, all clients together earn one retry for every ten successes.
plan:
  protocol: service
  nodes: 1
  time_limit: 10s
  node: {workers: 1, service-time: 5ms, service-law: exponential}
  workload: {name: register, keys: 8, concurrency_per_key: 64, mix: {read: 1}}
  load: {mode: open, concurrency: 20, rate: 120}
  client: {attempts: 3, attempt_timeout: 100ms, operation_timeout: 1s}
  faults:
    events:
      - {at: 1s, for: 1s, fault: pause, target: n1}
  expect: {operations: 0, recovery: 60s}    # a collapse is a result, not a vacuous run
factors:
  retries:
    back-off with jitter: {client.backoff: {first: 200ms, most: 2s, jitter: full}}
    retry budget: {client.budget: 10%}
checks:
  - {measure: served, from: 7s, to: 9s, least: 90%, label: the share of requests served 5 s after the pause}
controls:
  - {measure: served, to: 700ms, least: 90%, label: the share of requests served before the pause}
  - {measure: served, from: 7s, to: 9s, most: 20%, with: {client.backoff: ~},
     label: the share of requests served 5 s after the pause with immediate retries}
