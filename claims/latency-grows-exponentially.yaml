version: 1
name: latency-grows-exponentially
claim:
  episodes: [S1.E05]
  related: [S1b.E33]
  topic: Load and queues
  question: Does response time grow exponentially with the load?
  says: Response time grows exponentially with the load.
  form: when
  stance: not-in-episode
  source: {heading: part 2}
  context: >-
    The episode lists metrics that show an exponential degradation of response time. It may mean no more than steep.
    It also names the M/M/1 queue, whose latency is 1 / (1 - load) service times.
  theory: >-
    Exponential growth multiplies the latency by the same factor for each equal step of load. By 1 / (1 - load), the
    step from 10 % to 40 % gives 1.5, and the step from 55 % to 85 % gives 3.
  expect: refuted
  finding: >-
    Near saturation it grows even faster, as 1 / (1 - load). At one server, 30 more points of load multiplied the
    latency by {low} from 10 %, and by {high} from 55 %.
  piloted: true
setup: >-
  One server handles one request at a time, in 10 ms on average. Requests arrive at random times, and are never
  retried.
plan:
  protocol: service
  nodes: 1
  time_limit: 40s
  node: {workers: 1, service-time: 10ms, service-law: exponential}
  workload: {name: register, keys: 16, concurrency_per_key: 64, mix: {read: 1}}
  load: {mode: open, concurrency: 20, rate: 85}
runs: {sim: 20, real: 6}
checks:
  - {id: high, measure: mean, from: 1s, against: {load.rate: 55}, most: 1.9, label: the latency at 85 % load relative to 55 %}
controls:
  - {id: low, measure: mean, from: 1s, with: {load.rate: 40}, against: {load.rate: 10}, least: 1.1, most: 1.9,
     label: the latency at 40 % load relative to 10 %}
rival:
  with: {node.service-law: fixed}
  expect: refuted
  finding: >-
    With fixed service times, the step from 55 % multiplied it by {high}.
