version: 1
name: breaker-is-always-safe
claim:
  episodes: [S2.E17]
  related: [S1b.E19]
  topic: Retries, breakers and timeouts
  question: Is a circuit breaker always harmless?
  says: A circuit breaker never makes things worse.
  form: always
  stance: not-in-episode
  source: {heading: part 5}
  context: >-
    The episode presents the breaker as a fail-safe. It lists badly chosen failure criteria among its pitfalls, and
    does not say what they cost.
  theory: >-
    Without a breaker, the two live shards serve 67 % of the requests. A breaker for each shard keeps that. One breaker
    for the whole service sees a third of its attempts fail, so it opens again about 0.1 s after each time it closes. It
    then serves about 3 %.
  expect: refuted
  finding: >-
    With one dead shard of three, one breaker that opens at 5 failures in 20 cut the served share from {none} to
    {served}. A breaker for each shard kept {each}.
  piloted: true
setup: >-
  A service has three shards, and one of them is dead. A circuit breaker in the client opens when 5 of the last 20
  attempts have failed. For 2 s it then refuses all requests without sending them. There is either one breaker for the
  whole service or one for each shard.
plan:
  protocol: service
  nodes: 3
  time_limit: 7s
  node: {calls: none, workers: 4, service-time: 5ms}
  workload: {name: register, keys: 256, mix: {read: 1}}
  load: {mode: open, concurrency: 10, rate: 150}
  client:
    balance: key
    breaker: {per: all, failures: 5, of: 20, open: 2s}
  faults:
    events:
      - {at: 500ms, for: 6s, fault: kill, target: n3}
  expect: {operations: 0}
runs: {sim: 50, real: 6}
checks:
  - {id: served, measure: served, from: 2s, to: 6s, least: 55%, in: median, label: the share of requests served with one breaker for all shards}
controls:
  - {id: none, measure: served, from: 2s, to: 6s, least: 55%, with: {client.breaker: ~},
     label: the share of requests served without a breaker}
  - {id: each, measure: served, from: 2s, to: 6s, least: 55%, with: {client.breaker.per: node},
     label: the share of requests served with a breaker for each shard}
rival:
  with: {client.breaker.failures: 50, client.breaker.of: 100}
  expect: supported
  finding: >-
    One breaker that opens at 50 failures in 100 served {served}.
