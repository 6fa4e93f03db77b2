version: 1
name: greedy-balancing-herds
claim:
  episodes: [S1.E08, S1b.E17]
  says: Always picking the emptiest server is worse than picking at random.
  context: >-
    S1.E08 treats load balancing as a game, and holds that choosing the server with the fewest connections can
    oscillate. S1b.E17 lists herding by load balancers as an example of emergent behaviour. Neither says that the greedy
    choice is always worse.
  theory: >-
    Random choice makes nine M/M/1 queues with a mean latency of 5 service times. With current counts, the emptiest
    server gives about 1.5, a ratio of 0.3. With counts that are 200 ms old, all 72 requests of that period go to one
    server, and the ratio is about 6.
    Added after the first run: that figure assumes that ties always go to the same server. Our balancer breaks ties at
    random, which spreads each burst over the idle servers. A model of that balancer gives 2.6.
  expect: depends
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
  client: {balance: fewest}
runs: {sim: 20, real: 6}
factors:
  counts:
    current counts: {client.view: {groups: 1, age: 0s}}
    counts 200 ms old: {client.view: {groups: 1, age: 200ms}}
checks:
  - {measure: mean, from: 2s, against: {client.balance: random, client.view: ~}, least: 1,
     label: the mean latency relative to random choice}
controls:
  # The theory is 5 service times. One short run at 80 % load has a standard deviation of about 0.7.
  - {measure: mean, from: 2s, with: {client.balance: random, client.view: ~}, least: 60ms, most: 160ms,
     label: the mean latency with random choice}
