version: 1
name: round-robin-is-chaos
claim:
  episodes: [S2.E25]
  topic: Load balancing
  question: Does round robin do badly when requests differ in cost?
  depends_on: the load
  says: Round robin does badly when requests differ in cost.
  form: when
  stance: asserts
  source: {statement: part 1}
  context: >-
    The episode opens by dismissing round robin for a large service. Its stated reason is that round robin is unfair
    when requests differ in cost. It adds that servers of unequal capacity need weights.
  theory: >-
    With random costs, taking turns gives about 3 service times and the emptiest server about 1.5, a ratio of 2. With
    equal costs, the next server in turn is the emptiest. The gap grows with the load. A server at half speed gets 40
    requests a second and can answer 25, so its queue grows without limit.
  expect: supported
  finding: >-
    With nine equal servers of one worker each, 80 % load and random request costs, round robin had {cost} the latency
    of picking the emptiest. With equal costs it had {even}, and with one server at half speed {slow}.
  piloted: true
  changed: the question.
setup: >-
  Nine servers each handle one request at a time, in 20 ms on average, at 80 % load. The costs of requests are
  exponentially distributed. We compare the mean latency of round robin with that of sending each request to the server with the
  fewest open requests. One and a half times the latency counts as bad.
plan:
  protocol: service
  nodes: 9
  time_limit: 8s
  node: {calls: none, workers: 1, service-time: 20ms, service-law: exponential, request-timeout: 20s}
  workload: {name: register, keys: 16, concurrency_per_key: 64, mix: {read: 1}}
  load: {mode: open, concurrency: 40, rate: 360}
  client: {balance: in-turn, operation_timeout: 20s}
runs: {sim: 20, real: 6}
checks:
  - {id: cost, measure: mean, from: 1s, against: {client.balance: fewest}, least: 1.5, in: median,
     label: the mean latency relative to choosing the emptiest server}
controls:
  - {id: even, measure: mean, from: 1s, with: {node.service-law: fixed}, against: {client.balance: fewest}, most: 1.2,
     label: the same with equal costs}
  - {id: slow, measure: mean, from: 1s, with: {node.service-time: "20ms,n1=40ms"}, against: {client.balance: fewest},
     least: 3, label: the same with one server at half speed}
  - {measure: mean, from: 1s, with: {client.balance: fewest}, most: 40ms,
     label: the mean latency when choosing the emptiest server}
rival:
  with: {load.rate: 90}
  expect: refuted
  finding: >-
    At 20 % load it had {cost} the latency.
