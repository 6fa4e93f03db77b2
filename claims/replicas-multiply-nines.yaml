version: 1
name: replicas-multiply-nines
claim:
  episodes: [S1.E01]
  topic: Partitions and failures
  question: Are three replicas down far less often than one?
  depends_on: whether they fail together
  says: Three replicas are down far less often than one.
  form: always
  stance: warns-against
  source: {statement: the opening}
  context: >-
    The episode holds that multiplying the availabilities of replicas misleads, because real failures are correlated.
    The claim is the calculation that it warns against.
  theory: >-
    Each node is down 20 % of the time. If they fail together, replication gains nothing and 20 % remains. Independent
    outages would leave 0.2 x 0.2 x 0.2 = 0.8 %. The control only approximates those with three fixed schedules, whose
    overlap is 0 to 4 %, depending on their phases.
  expect: refuted
  finding: >-
    Three CRDT replicas that were always killed together left {shared} of the requests unanswered, and a single node
    {single}. Such full correlation leaves no other result.
  piloted: true
setup: >-
  Three CRDT nodes each take requests on their own, and a client tries another node when one does not answer. All three
  are killed together for a fifth of the time. In a control, each has a fixed schedule of its own.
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
checks:
  - {id: shared, measure: unserved, most: 5%, in: median, label: the share of requests that got no answer}
controls:
  - measure: unserved
    most: 5%
    label: the share of requests that got no answer with separate schedules
    with:
      faults.events:
        - {at: 500ms, every: 3s, for: 600ms, fault: kill, target: n1}
        - {at: 1s, every: 4s, for: 800ms, fault: kill, target: n2}
        - {at: 2900ms, every: 5s, for: 1s, fault: kill, target: n3}
  - id: single
    measure: unserved
    least: 15%
    label: the share of requests that got no answer from a single node
    with: {nodes: 1, faults.events: [{at: 2900ms, every: 5s, for: 1s, fault: kill, target: n1}]}
rival:
  with:
    faults.events:
      - {at: 2900ms, every: 5s, for: 1s, fault: kill, target: n1}
      - {at: 2900ms, every: 5s, for: 1s, fault: kill, target: n2}
      - {at: 900ms, every: 5s, for: 1s, fault: kill, target: n3}
  expect: supported
  finding: >-
    When only two of the three fail together and clients try another node, {shared} went unanswered.
