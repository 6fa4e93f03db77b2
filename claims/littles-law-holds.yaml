version: 1
name: littles-law-holds
claim:
  episodes: [S1.E05]
  related: [S1b.E33, S1b.E34]
  topic: Load and queues
  question: Is the number of open requests the arrival rate times the mean latency?
  says: The number of open requests is the arrival rate times the mean latency.
  form: when
  stance: asserts
  source: {statement: part 1}
  context: The episode states Little's law, L = λW, as a foundation of capacity planning.
  theory: >-
    At 50 % load the mean latency is 20 ms with exponential service times, and 15 ms with fixed ones. At 50 requests a
    second, that makes 1 and 0.75 open requests. Both measures come from the same requests, for which the law is an
    identity. Only their agreement with the theory can fail.
  expect: supported
  finding: >-
    At one server with 50 requests a second, mean latencies of {mean} and {fixed-mean} kept {open} and {fixed-open}
    requests open. That product is an identity, so only the latencies put the theory to a test.
  piloted: true
setup: >-
  One server handles one request at a time, in 10 ms on average, and gets 50 a second at random times. A request is open
  while it waits or is served. The latency and the number of open requests must each be within 30 % of the theory.
plan:
  protocol: service
  nodes: 1
  time_limit: 30s
  node: {workers: 1, service-time: 10ms, service-law: exponential}
  workload: {name: register, keys: 16, concurrency_per_key: 64, mix: {read: 1}}
  load: {mode: open, concurrency: 20, rate: 50}
runs: {sim: 20, real: 6}
factors:
  service:
    exponential service times: {}
    fixed service times: {node.service-law: fixed}
checks:
  - {id: mean, measure: mean, from: 1s, least: 14ms, most: 26ms, where: {service: exponential service times}, label: the mean latency}
  - {id: open, measure: open, from: 1s, least: 0.7, most: 1.3, where: {service: exponential service times}, label: the number of open requests}
  - {id: fixed-mean, measure: mean, from: 1s, least: 10500us, most: 19500us, where: {service: fixed service times}, label: the mean latency}
  - {id: fixed-open, measure: open, from: 1s, least: 0.525, most: 0.975, where: {service: fixed service times}, label: the number of open requests}
controls:
  - {measure: goodput, from: 1s, least: 45, most: 55, label: the arrival rate}
rival:
  with: {load.mode: closed, load.concurrency: 2}
  factors: {}
  checks:
    - {id: mean, measure: mean, from: 1s, least: 12ms, most: 16ms, label: the mean latency}
    - {id: open, measure: open, from: 1s, least: 0.6, most: 0.8, label: the mean number of open requests}
  expect: supported
  finding: >-
    With two clients that wait for each answer, 50 requests a second and a latency of {mean} kept {open} requests
    open.
