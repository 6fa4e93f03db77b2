version: 1
name: deadlines-end-overload
claim:
  episodes: [S2.E20]
  related: [S1b.E23]
  topic: Retries, breakers and timeouts
  question: Does passing deadlines on to the server end a retry storm?
  depends_on: whether requests expire while they are served
  says: At 60 % load, passing the client's deadline on to the server ends a retry storm.
  form: when
  stance: not-in-episode
  source: {heading: part 2}
  context: The episode lists deadline propagation as one technique. It does not promise recovery from an overload.
  theory: >-
    A server that works off its whole queue answers every request too late, so nothing is served. A server that drops
    expired requests empties its backlog within one timeout. More and more attempts then succeed, the retries die out,
    and all requests are served again.
  expect: supported
  finding: >-
    After a stall at 60 % load, with a timeout of 100 ms and three attempts, one worker that needs 5 ms on average
    served {served} of new requests if it dropped expired ones. Without deadlines it served {none}.
  piloted: true
setup: >-
  One server can answer 200 requests a second and gets 120. A client waits 100 ms for an answer and tries up to three
  times. The server is frozen for 1 s. It then has a backlog, so new requests time out and are sent again. This is a
  retry storm: the server stays busy with requests that nobody waits for any more. Here each request says how long its
  client will wait. The server drops a request that is still in the queue after that time.
plan:
  protocol: service
  nodes: 1
  time_limit: 10s
  node: {workers: 1, service-time: 5ms, service-law: exponential, drop-expired: true}
  workload: {name: register, keys: 8, concurrency_per_key: 64, mix: {read: 1}}
  load: {mode: open, concurrency: 20, rate: 120}
  client: {attempts: 3, attempt_timeout: 100ms, operation_timeout: 1s}
  faults:
    events:
      - {at: 1s, for: 1s, fault: pause, target: n1}
  expect: {operations: 0, recovery: 60s}    # a collapse is a result, not a vacuous run
checks:
  - {id: served, measure: served, from: 7s, to: 9s, least: 90%, label: the share of requests served 5 s after the pause}
controls:
  - {measure: served, to: 700ms, least: 90%, label: the share of requests served before the pause}
  - {id: none, measure: served, from: 7s, to: 9s, most: 20%, with: {node.drop-expired: false},
     label: the share of requests served 5 s after the pause without deadlines}
rival:
  with: {node.workers: 4, node.service-time: 20ms, node.service-law: fixed, client.attempts: 5}
  expect: refuted
  finding: >-
    With four workers that always need 20 ms, and five attempts, it served {served}: requests expire while they are
    served.
