version: 1
name: replicas-multiply-nines
claim:
  episodes: [S1.E01]
  says: Three replicas are down far less often than one.
  context: >-
    The episode holds that multiplying the availabilities of replicas misleads, because real failures are correlated.
    The claim is the calculation that it warns against.
  theory: >-
    Each node is down 20 % of the time. If any node can serve and outages are unrelated, all three are down about
    0.2 × 0.2 × 0.2 = 0.8 % of the time. If they fail together, replication gains nothing and 20 % remains.
  expect: depends
setup: >-
  Three CRDT nodes each take requests on their own, and a client tries another node when one does not answer. Each node
  is killed for a fifth of the time, either on three unrelated schedules or all on the same one.
plan:
  protocol: crdt
  nodes: 3
  time_limit: 15s
  workload: {name: crdt-register}
  load: {mode: open, concurrency: 6, rate: 60}
  client: {retry: true, operation_timeout: 150ms, attempt_timeout: 100ms, tokens: false}
  faults:
    events:
      - {at: 2900ms, every: 5s, for: 1s, fault: kill, target: all}
factors:
  outages:
    separate outages:
      faults.events:
        - {at: 500ms, every: 3s, for: 600ms, fault: kill, target: n1}
        - {at: 1s, every: 4s, for: 800ms, fault: kill, target: n2}
        - {at: 2900ms, every: 5s, for: 1s, fault: kill, target: n3}
    shared outages: {}
checks:
  - {measure: unserved, most: 5%, label: the share of requests that got no answer}
controls:
  - measure: unserved
    least: 15%
    label: the share of requests that got no answer from a single node
    with: {nodes: 1, faults.events: [{at: 2900ms, every: 5s, for: 1s, fault: kill, target: n1}]}
