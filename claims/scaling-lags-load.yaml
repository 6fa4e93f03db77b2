version: 1
name: scaling-lags-load
claim:
  episodes: [S1.E05, S1b.E18]
  topic: Load and queues
  question: Does an autoscaler need one start delay for each doubling?
  depends_on: its target utilization
  says: An autoscaler that aims at half use needs one start delay for each doubling.
  form: when
  stance: not-in-episode
  source: {heading: part 4}
  context: >-
    S1.E05 recommends choosing the triggers of an autoscaler with care, and S1b.E18 treats feedback loops. Neither
    says how fast one reacts.
  theory: >-
    Workers cannot be more than 100 % busy, so a target of 50 % at most doubles them. Two workers become 4, 8 and 16.
    They pass the demand of ten after three start delays, and until then serve at most 80 % of it.
  expect: supported
  finding: >-
    With a fifth of the workers that 200/s need, an autoscaler that aims at 50 % use served only {before} after two
    start delays. It caught up after three.
  piloted: true
setup: >-
  Clients ask for 200 requests a second, which is work for ten workers. The server starts with two, and wants them 50
  % busy. It decides every 100 ms, and a new worker takes 1 or 2 s to start.
plan:
  protocol: service
  nodes: 1
  time_limit: 9s
  node: {workers: 2, service-time: 50ms, service-law: fixed, scale-every: 100ms, scale-target: 50, start-delay: 1s}
  workload: {name: register, keys: 8, concurrency_per_key: 64, mix: {read: 1}}
  load: {concurrency: 40, rate: 200}
runs: {sim: 30, real: 6}
factors:
  delay:
    1 s to start: {}
    2 s to start: {node.start-delay: 2s}
checks:
  - {measure: goodput, from: 2500ms, to: 3s, most: 170, where: {delay: 1 s to start}, label: the rate served before the third delay ends}
  - {measure: goodput, from: 3600ms, least: 180, where: {delay: 1 s to start}, label: the rate served after three delays}
  - {id: before, measure: goodput, from: 4500ms, to: 6s, most: 170, where: {delay: 2 s to start},
     label: the rate served before the third delay ends}
  - {measure: goodput, from: 6600ms, least: 180, where: {delay: 2 s to start}, label: the rate served after three delays}
controls:
  - {measure: goodput, from: 200ms, to: 3s, least: 180, with: {node.workers: 20}, label: the rate served by 20 workers from the start}
rival:
  with: {node.scale-target: 20}
  factors: {}
  checks:
    - {id: before, measure: goodput, from: 2500ms, to: 3s, most: 170, label: the rate after two start delays}
  expect: refuted
  finding: >-
    One that aims at 20 % use grows fivefold in each step, and served {before} by then.
