version: 1
name: breaker-ends-overload
claim:
  episodes: [S2.E17, S1b.E21]
  says: A circuit breaker lets an overloaded service recover.
  context: >-
    S2.E17 presents the circuit breaker as a protection against cascading failures, and explains its closed, open and
    half-open states. S1b.E21 is only an outline, which lists breakers among the resilience patterns. Neither gives a
    figure for recovery.
  theory: >-
    Without a breaker, 120 x 3 attempts a second exceed the capacity of 200, and nothing is served. The breaker opens
    about 0.15 s into the pause and stops the traffic for 2 s. The backlog stays small and is gone before the trial
    request, so all requests are served again.
  expect: supported
setup: >-
  One server can answer 200 requests a second and gets 120. A client waits 100 ms for an answer and tries up to three
  times. The server is frozen for 1 s. It then has a backlog, so new requests time out and are sent again. This is a
  retry storm: the server stays busy with requests that nobody waits for any more. A circuit breaker in the client opens
  when 5 of the last 20 attempts have failed. For 2 s it then refuses all requests without sending them. After that it
  lets one trial request through, and closes if that succeeds.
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
checks:
  - {measure: served, from: 7s, to: 9s, least: 90%, label: the share of requests served 5 s after the pause}
controls:
  - {measure: served, to: 700ms, least: 90%, label: the share of requests served before the pause}
  - {measure: served, from: 7s, to: 9s, most: 20%, with: {client.breaker: ~},
     label: the share of requests served 5 s after the pause without a breaker}
