version: 1
name: haproxy-spares-slow-server
claim:
  episodes: [S2.E25]
  topic: Load balancing
  question: In HAProxy, do weights and two random choices beat round robin?
  depends_on: whether the servers differ in speed
  says: Weights and the better of two random choices handle unequal servers better than round robin does.
  form: when
  stance: asserts
  source: {statement: part 1}
  context: >-
    The episode recommends weights for servers of unequal capacity, and calls two choices nearly optimal. We count each
    as better if it at least halves the mean latency.
  theory: >-
    Round robin sends the slow server 12 requests a second, and it can answer 6, so its queue grows. Weights send it
    one request in 25. Two choices avoid it while it is busy, unless both choices fall on it.
  expect: supported
  finding: >-
    With one of four servers eight times as slow, HAProxy's weights gave {ratio:weights} the mean latency of round
    robin, and two random choices gave {ratio:two choices}.
  piloted: true
setup: >-
  HAProxy spreads 48 requests a second over four servers with one worker each. Three need 20 ms for a request, and one
  needs 160 ms. Under round robin that server's queue keeps growing, so a longer run gives a smaller ratio.
  Four equal servers are not overloaded, and were tried only with two choices.

  The published runs shared their machine with other tests.
plan:
  system: {folder: systems/haproxy, work_ms: 20, slowdown: 8}
  time_limit: 3s
  load: {mode: open, concurrency: 8, rate: 48}
  client: {operation_timeout: 5s}
factors:
  balance:
    weights: {system.weight: 8}
    two choices: {system.balance: random(2)}
checks:
  - {id: ratio, measure: mean, from: 1s, against: {system.balance: roundrobin, system.weight: 1}, most: 0.5,
     label: the mean latency relative to round robin}
controls:
  - {measure: served, least: 99%, label: the share of requests served}
rival:
  with: {system.slowdown: 1}
  factors: {balance: {two choices: {system.balance: random(2)}}}
  environments: [real]
  expect: refuted
  finding: With four equal servers, two choices gave {ratio} the mean latency of round robin.
