version: 1
name: selfish-routing-costs
claim:
  episodes: [S1.E08]
  topic: Load balancing
  question: If each request takes its quickest route, does the mean latency suffer?
  depends_on: the load
  illustration: true
  says: If each request takes the route that is quickest for itself, the mean latency is higher than it could be.
  form: when
  stance: asserts
  source: {statement: the opening and part 2}
  context: >-
    The episode sets selfish routing against the social optimum, and says that a Nash equilibrium makes a tuned balancer
    perform badly. We test for a mean latency that is at least a fifth higher, and not for its "worst possible".
  theory: >-
    A request ignores the wait that it causes for later ones. So the fast route's queue grows until it is almost as slow
    as the other. For 150 requests a second, queueing theory gives 82 ms. With at most three in the queue it gives 55 ms.
  expect: supported
  finding: >-
    One route had one worker that needs 10 ms on average, and the other always took 100 ms. At 150 requests a second,
    selfish choices gave {ratio} the mean latency of a balancer that keeps at most three on the fast route.
  piloted: true
plan:
  nodes: 3
  time_limit: 8s
  maelstrom:
    bin: programs/selfish.py
    args: [queue_max=selfish, rate=150, mean_fast_ms=10, slow_ms=100]
    workload: none
    latency: 1ms
runs: 20
checks:
  - {id: ratio, measure: own, name: latency, from: 1s, against: {maelstrom.args.0: queue_max=3}, least: 1.2,
     label: the mean latency relative to a queue of at most three}
controls:
  - {measure: own, name: latency, from: 1s, least: 100, most: 105, with: {maelstrom.args.0: queue_max=0},
     label: the mean latency in ms on the slow route alone}
rival:
  with: {maelstrom.args.1: rate=30}
  expect: refuted
  finding: At 30 requests a second, which the fast route can take alone, selfish choices gave {ratio} that latency.
