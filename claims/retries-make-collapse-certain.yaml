version: 1
name: retries-make-collapse-certain
claim:
  episodes: [S1b.E06]
  says: With three tries for each request, a short stall ends in collapse whatever the load.
  context: >-
    The episode gives a formula for the probability of a cascade and treats collapse as unavoidable once it exceeds one
    half. The formula uses the retry rate and the timeout, but not the load. The episode does not name a number of
    tries. Three is our choice.
  theory: >-
    The server does 200 requests a second. A collapse feeds itself when load times tries exceeds that: 40 x 3 does not,
    120 x 3 does.
  expect: depends
setup: >-
  One server can answer 200 requests a second. It gets 40 or 120, which is the factor load.rate. A client waits 100 ms
  for an answer and tries up to three times. The server is frozen for 1 s. It then has a backlog, so new requests time
  out and are sent again. This is a retry storm. If the retries alone keep the server overloaded, it spends all its time
  on requests that nobody waits for any more. That is a collapse. We count how many requests are served 5 to 7 s after
  the pause has ended. The claim holds where at most 20 % are.
plan:
  protocol: service
  nodes: 1
  time_limit: 10s
  node: {workers: 1, service-time: 5ms, service-law: exponential}
  workload: {name: register, keys: 8, concurrency_per_key: 64, mix: {read: 1}}
  load: {mode: open, concurrency: 20}
  client: {attempts: 3, attempt_timeout: 100ms, operation_timeout: 1s}
  faults:
    events:
      - {at: 1s, for: 1s, fault: pause, target: n1}
  expect: {operations: 0, recovery: 60s}    # a collapse is a result, not a vacuous run
factors:
  load.rate: [40, 120]
checks:
  - {measure: served, from: 7s, to: 9s, most: 20%, label: the share of requests served 5 s after the pause}
controls:
  - {measure: served, to: 700ms, least: 90%, with: {load.rate: 120},    # healthy before the pause
     label: the share of requests served before the pause}
  - {measure: served, from: 7s, to: 9s, least: 90%, with: {load.rate: 120, client.attempts: 1},
     label: the share of requests served 5 s after the pause without retries}
