version: 1
name: two-choices-near-best
claim:
  episodes: [S2.E25]
  related: [S1b.E19]
  topic: Load balancing
  question: Is the better of two random servers almost as good as the best of all?
  depends_on: how fresh the balancer's counts are
  says: For a single balancer, the better of two random servers is almost as good as the best of all.
  form: when
  stance: asserts
  source: {statement: part 1}
  context: >-
    The episode recommends comparing two random servers as cheap and close to optimal. Its listing is a single balancer
    that counts its own connections.
  theory: >-
    One balancer that compares two servers gives about 2.1 service times, and one that compares all nine about 1.4, a
    ratio of 1.5. Each of 32 balancers sees only its own few requests, so its choice is nearly random. The ratio is then
    about 2.6.
  expect: supported
  finding: >-
    With one balancer at 80 % load, the better of two servers had {one} the latency of the best of nine. With 32
    independent balancers it had {many}.
  piloted: true
setup: >-
  Nine servers each handle one request at a time, in 10 ms on average, at 80 % load. A balancer picks two servers at
  random and sends the request to the one with fewer open requests. There is one balancer, or there are 32 that each
  count only their own requests. The baseline is one balancer that picks the emptiest of all nine. Up to twice its mean
  latency counts as almost as good.
plan:
  protocol: service
  nodes: 9
  time_limit: 10s
  node: {calls: none, workers: 1, service-time: 10ms, service-law: exponential}
  workload: {name: register, keys: 16, concurrency_per_key: 64, mix: {read: 1}}
  load: {mode: open, concurrency: 20, rate: 720}
  client: {balance: two, view: {groups: 1, age: 0s}}
runs: {sim: 20, real: 6}
checks:
  - {id: one, measure: mean, from: 1s, against: {client.balance: fewest}, most: 2, label: the mean latency relative to the best of all}
controls:
  - {id: many, measure: mean, from: 1s, with: {client.view.groups: 32}, against: {client.balance: fewest, client.view.groups: 1}, least: 1.8,
     label: the mean latency with 32 balancers relative to the best of all}
  - {measure: mean, from: 1s, with: {client.balance: fewest}, most: 20ms, label: the mean latency with the best of all}
rival:
  with: {client.view.age: 100ms}
  checks:
    - {id: one, measure: mean, from: 1s, against: {client.balance: fewest, client.view.age: 0s}, most: 2,
       label: the mean latency with old counts relative to the best of all}
  expect: refuted
  finding: >-
    With counts 100 ms old, it had {one} the latency of the best of all by current counts.
