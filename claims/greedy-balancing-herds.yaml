version: 1
name: greedy-balancing-herds
claim:
  episodes: [S1.E08]
  related: [S1b.E17]
  topic: Load balancing
  question: Can picking the emptiest server be worse than picking at random?
  says: Always picking the emptiest server can be worse than picking at random.
  form: can
  stance: asserts
  source: {statement: part 2}
  context: >-
    S1.E08 holds that choosing the server with the fewest connections can oscillate. S1b.E17 lists herding by load
    balancers as an example of emergent behaviour.
  theory: >-
    Random choice makes nine M/M/1 queues with a mean latency of 5 service times. With current counts, the emptiest
    server gives about 1.5, a ratio of 0.3. With counts that are 200 ms old, the 72 requests of that period go to the
    few servers that looked idle. A model of that balancer gives a ratio of 2.6.
  expect: supported
  finding: >-
    With nine servers at 80 % load, picking the emptiest by counts that are ten service times old gave {stale} the
    latency of a random choice. With current counts it gave {fresh}.
  piloted: true
  changed: the experiment.
setup: >-
  Nine servers each handle one request at a time, in 20 ms on average, at 80 % load. A load balancer sends each request
  to the server with the fewest open requests. Its counts are either current or refreshed every 200 ms. We compare the
  mean latency with that of a balancer that picks at random.
plan:
  protocol: service
  nodes: 9
  time_limit: 12s
  node: {calls: none, workers: 1, service-time: 20ms, service-law: exponential}
  workload: {name: register, keys: 16, concurrency_per_key: 64, mix: {read: 1}}
  load: {mode: open, concurrency: 60, rate: 360}
  client: {balance: fewest, view: {groups: 1, age: 200ms}}
runs: {sim: 20, real: 6}
checks:
  - {id: stale, measure: mean, from: 2s, against: {client.balance: random, client.view: ~}, least: 1, in: median,
     label: the mean latency with old counts relative to random choice}
controls:
  - {id: fresh, measure: mean, from: 2s, with: {client.view.age: 0s}, against: {client.balance: random, client.view: ~}, most: 1,
     label: the mean latency with current counts relative to random choice}
  # The theory is 5 service times. One short run at 80 % load has a standard deviation of about 0.7.
  - {measure: mean, from: 2s, with: {client.balance: random, client.view: ~}, least: 60ms, most: 160ms,
     label: the mean latency with random choice}
rival:
  with: {client.view.age: 20ms}
  expect: refuted
  finding: >-
    With counts one service time old it gave {stale}.
