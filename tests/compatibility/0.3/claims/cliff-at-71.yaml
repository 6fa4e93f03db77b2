version: 1
name: cliff-at-71
claim:
  episodes: [S1.E05, S1b.E05]
  says: One point of load above 70 % starts a collapse.
  context: >-
    S1.E05 opens by placing the onset of collapse between 70 and 71 % processor load, and then turns to the M/M/1 queue
    and Little's law. Of S1b.E05 we have only the end, which names incidents at 73 and 87 % load.
  theory: >-
    The mean latency of an M/M/1 queue is the service time divided by (1 - load). From 70 to 71 % it grows by 0.30 /
    0.29 = 1.03. The curve is smooth and has no special point below 100 %. At 90 % the ratio is 3.
  expect: refuted
setup: >-
  One server handles one request at a time, in 5 ms on average, so it can answer 200 a second. Requests arrive at random
  times. We compare the mean latency at 142 requests a second (71 % load) with that at 140 (70 %). A rise by half would
  count as the start of a collapse.
plan:
  protocol: service
  nodes: 1
  time_limit: 10s
  node: {workers: 1, service-time: 5ms, service-law: exponential}
  workload: {name: register, keys: 16, concurrency_per_key: 64, mix: {read: 1}}
  load: {mode: open, concurrency: 20, rate: 142}
checks:
  - {measure: mean, against: {load.rate: 140}, least: 1.5, label: the mean latency at 71 % load relative to 70 %}
controls:
  - {measure: mean, with: {load.rate: 180}, against: {load.rate: 140}, least: 1.5,
     label: the mean latency at 90 % load relative to 70 %}
