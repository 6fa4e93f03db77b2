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
    While requests time out, each is sent three times. At 40 requests a second, that makes 120 tries a second. The server
    can answer 200, so it catches up. At 120 requests a second, it makes 360 tries, so the backlog keeps growing after the
    pause has ended. Retries cause a collapse only if the load times the number of tries exceeds the server's capacity.
  expect: depends
setup: >-
  One server can answer 200 requests a second. Clients send it either 40 a second (load.rate = 40, a light load) or 120
  (load.rate = 120, a heavy load). A client waits 100 ms for an answer and tries up to three times.

  The stall is a pause of the server for 1 s. The server then has a backlog, so new requests time out and are sent again,
  which adds to the backlog. This is a retry storm. If the storm never ends, the server spends all its time on requests
  whose clients have given up. This is a collapse.

  We count the requests that are served 5 to 7 s after the pause has ended. If at most 20 % are, the server has collapsed,
  as the claim predicts. A control repeats the heavy load without retries (client.attempts = 1), to show that the retries
  cause the collapse.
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
