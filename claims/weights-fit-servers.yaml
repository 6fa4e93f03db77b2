version: 1
name: weights-fit-servers
claim:
  episodes: [S2.E25]
  topic: Load balancing
  question: Do weights beat plain round robin on servers of unequal capacity?
  illustration: true
  says: Weights let a balancer handle servers of unequal capacity.
  form: when
  stance: asserts
  source: {statement: part 1}
  context: >-
    The episode recommends weighted algorithms for such servers. We count that as true if they at least halve the mean
    latency.
  theory: >-
    The servers can answer 100, 50 and 25 requests a second. Equal shares of 120 overload the slowest, whose queue then
    grows without limit. Shares of 4 to 2 to 1 load each to 69 %.
  expect: supported
  finding: >-
    With servers that need 10, 20 and 40 ms on average, one worker each and 69 % load, weights of 4, 2 and 1 gave a mean
    latency of {weighted} ms. That is {ratio} the latency of plain round robin within 10 s.
  piloted: true
setup: >-
  We count the requests that are answered after the first 2 s. Under plain round robin the slowest server's queue keeps
  growing, so a later window gives a smaller ratio.
plan:
  nodes: 4
  time_limit: 10s
  maelstrom:
    bin: programs/weights.py
    args: [weights=4/2/1, rule=turns, mean_work_ms=10/20/40, rate=120]
    workload: none
    latency: 1ms
runs: 20
checks:
  - {id: ratio, measure: own, name: latency, from: 2s, against: {maelstrom.args.0: weights=1/1/1}, most: 0.5,
     label: the mean latency relative to equal weights}
controls:
  - {id: weighted, measure: own, name: latency, from: 2s, most: 100, in: median, label: the mean latency in ms}
rival:
  checks:
    - {id: ratio, measure: own, name: latency, from: 2s, against: {maelstrom.args.1: rule=fewest}, most: 0.5,
       label: the mean latency relative to the fewest connections}
  expect: refuted
  finding: Against choosing the server with the fewest connections, which needs no weights, the latency was {ratio}.
