version: 1
name: bulkhead-contains-stall
claim:
  episodes: [S2.E18]
  related: [S1b.E22]
  topic: Retries, breakers and timeouts
  question: Does a limit for each dependency help when one of them stalls?
  depends_on: the timeout
  says: A limit for each dependency keeps one stalled dependency from stopping everything.
  form: when
  stance: asserts
  source: {statement: the opening}
  context: >-
    The episode holds that services fail as a whole when their resources are not partitioned, and recommends separate
    thread and connection pools.
  theory: >-
    Without a limit, each client gets three answers on average and then waits 2 s for the stalled server. That gives 20
    x 3 / 2 = 30 answers a second. With the limit, at most 5 clients wait there. The others get three quarters of 200,
    or 150 answers a second. The ratio is 5.
  expect: supported
  finding: >-
    While one of four servers was stalled, twenty clients with a 2 s timeout had {gain} the throughput with a limit of
    five open requests for each.
  piloted: true
setup: >-
  Twenty clients, like the threads of a pool, send up to 200 requests a second to four servers chosen at random. One
  server is frozen, and a request to it times out after 2 s. A bulkhead allows at most 5 open requests for each server
  and refuses further ones at once.
plan:
  protocol: service
  nodes: 4
  time_limit: 7s
  node: {calls: none, workers: 8, service-time: 5ms}
  workload: {name: register, keys: 16, concurrency_per_key: 64, mix: {read: 1}}
  load: {concurrency: 20, rate: 200}
  client: {balance: random, open_max: 5, operation_timeout: 2s}
  faults:
    events:
      - {at: 1s, for: 5500ms, fault: pause, target: n4}
runs: {sim: 50, real: 6}
checks:
  - {id: gain, measure: goodput, from: 2s, to: 6s, against: {client.open_max: ~}, least: 3,
     label: the throughput with a bulkhead relative to none}
controls:
  - {measure: served, to: 700ms, least: 95%, label: the share of requests served before the stall}
rival:
  with: {client.operation_timeout: 100ms}
  expect: refuted
  finding: >-
    With a timeout of 100 ms, the limit gave only {gain} the throughput.
