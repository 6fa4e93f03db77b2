version: 1
name: skipping-restores-service
claim:
  episodes: [S2.E25]
  topic: Load balancing
  question: Does skipping a dead server restore service without retries?
  depends_on: the load of the others
  says: Skipping a dead server restores service without retries.
  form: when
  stance: not-in-episode
  source: {heading: part 3}
  context: >-
    The episode compares active and passive health checks, and ties them to circuit breakers. It gives no figure.
  theory: >-
    Without a check, a dead server gets a quarter of the requests. An open breaker lets one trial through every 2 s,
    so about one request in 400 is lost.
  expect: supported
  finding: >-
    With 200 requests a second and one of four nearly idle servers dead, passive health checks served {skipped} of the
    requests, and a plain balancer {plain}.
  piloted: true
setup: >-
  A balancer sends 200 requests a second to four servers in turn, and never retries. One server is killed. After five
  failures its breaker opens, and its requests go to the other servers.
plan:
  protocol: service
  nodes: 4
  time_limit: 6s
  node: {calls: none, service-time: 1ms}
  workload: {name: register, keys: 8, concurrency_per_key: 64, mix: {read: 1}}
  load: {mode: open, concurrency: 8, rate: 200}
  client: {balance: in-turn, breaker: {reroute: true}, operation_timeout: 200ms}
  faults:
    events:
      - {at: 500ms, for: 5500ms, fault: kill, target: n4}
runs: {sim: 30, real: 6}
checks:
  - {id: skipped, measure: served, from: 1500ms, to: 5500ms, least: 99%, label: the share of requests served}
controls:
  - {id: plain, measure: served, from: 1500ms, to: 5500ms, with: {client.breaker: ~}, least: 70%, most: 80%,
     label: the share served without health checks}
rival:
  with: {node.workers: 1, node.service-time: 18ms, load.concurrency: 20}
  expect: refuted
  finding: >-
    When the four ran at 90 % load, the other three were overloaded, and served {skipped}.
