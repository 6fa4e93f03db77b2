version: 1
name: retries-make-collapse-certain
claim:
  episodes: [S1b.E06]
  topic: Retries, breakers and timeouts
  question: Are retries harmless if each waits for the timeout?
  says: Retries that wait for the timeout cannot cause a cascade.
  form: always
  stance: not-in-episode
  source: {statement: part 1}
  context: >-
    The episode blames retries that come sooner than the timeout, which retries-before-timeout tests. Its formula gives
    0 for those that wait, but it does not call them safe.
  theory: >-
    While requests time out, each is sent three times. At 40 requests a second, that makes 120 tries a second. The
    server can answer 200, so it catches up. At 120 requests a second, it makes 360 tries, so the backlog keeps growing
    after the pause has ended. Retries cause a collapse only if the load times the number of tries exceeds the server's
    capacity.
  expect: refuted
  finding: >-
    With three attempts that each follow a timeout of 100 ms, a server that needs a random 5 ms on average served
    {heavy} after a stall of 1 s at 60 % load, and {light} at 20 %.
  piloted: true
  changed: the question.
setup: >-
  One server can answer 200 requests a second and gets 120. A client waits 100 ms for an answer and tries up to three
  times.

  The server is frozen for 1 s. It then has a backlog, so new requests time out and are sent again. If that never ends,
  the server spends all its time on requests whose clients have given up. This is a cascade. We count the requests that
  are served 5 to 7 s after the pause.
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
checks:
  - {id: heavy, measure: served, from: 7s, to: 9s, least: 90%, in: median, label: the share of requests served 5 s after the pause at 60 % load}
controls:
  - {id: light, measure: served, from: 7s, to: 9s, least: 90%, with: {load.rate: 40}, label: the share of requests served 5 s after the pause at 20 % load}
  - {measure: served, to: 700ms, least: 90%, label: the share of requests served before the pause}
  - {measure: served, from: 7s, to: 9s, least: 90%, with: {client.attempts: 1},
     label: the share of requests served 5 s after the pause without retries}
rival:
  with: {client.attempts: 2}
  expect: refuted
  finding: >-
    With two attempts in place of three, it served {heavy} at 60 % load.
