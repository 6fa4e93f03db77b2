version: 1
name: crosstalk-caps-throughput
claim:
  episodes: [S1.E05]
  related: [S1b.E35]
  topic: Load and queues
  question: Does throughput peak and then fall as nodes are added?
  depends_on: whether every node talks to every other
  illustration: true
  says: Throughput follows the Universal Scalability Law, so it peaks and then falls as nodes are added.
  form: when
  stance: asserts
  source: {statement: part 1}
  context: >-
    The episode gives the law as C(N) = N / (1 + a(N - 1) + bN(N - 1)). We take a and b from the costs, and do not fit
    them. The nodes are a model: it shows what the law describes, and not that every system follows it.
  theory: >-
    A request takes 50 ms of work and N(N - 1) messages of 2 ms, so a is 0 and b is 0.04. The law gives 1.85, 2.42,
    2.78, 2.61 and 2.17 times one node's throughput for 2, 3, 5, 7 and 10 nodes. We allow a tenth more or less.
  expect: supported
  finding: >-
    In a model with the law's costs, every node confirms each request to every other, at 2 ms a message and 50 ms a
    request. Five nodes reached {five} the throughput of one, and ten only {ten}. The law gives 2.78 and 2.17.
  piloted: true
plan:
  nodes: 2
  time_limit: 6s
  maelstrom:
    bin: programs/scalability.py
    args: [confirms_to=all, work_ms=50, message_ms=2, open_per_node=2]
    workload: none
    latency: 1ms
    latency_dist: exponential
runs: 6
factors:
  size: {2 nodes: {}, 3 nodes: {nodes: 3}, 5 nodes: {nodes: 5}, 7 nodes: {nodes: 7}, 10 nodes: {nodes: 10}}
checks:
  - {measure: own, name: completed, of: sum, from: 1s, against: {nodes: 1}, where: {size: 2 nodes},
     least: 1.67, most: 2.04, label: the throughput relative to one node}
  - {measure: own, name: completed, of: sum, from: 1s, against: {nodes: 1}, where: {size: 3 nodes},
     least: 2.18, most: 2.66, label: the throughput relative to one node}
  - {id: five, measure: own, name: completed, of: sum, from: 1s, against: {nodes: 1}, where: {size: 5 nodes},
     least: 2.50, most: 3.06, label: the throughput relative to one node}
  - {measure: own, name: completed, of: sum, from: 1s, against: {nodes: 1}, where: {size: 7 nodes},
     least: 2.35, most: 2.87, label: the throughput relative to one node}
  - {id: ten, measure: own, name: completed, of: sum, from: 1s, against: {nodes: 1}, where: {size: 10 nodes},
     least: 1.95, most: 2.39, label: the throughput relative to one node}
controls:
  - {measure: own, name: completed, of: sum, from: 1s, with: {nodes: 1}, least: 95, most: 105,
     label: the number of requests that one node completes in 5 s}
rival:
  with: {maelstrom.args.0: confirms_to=owner, nodes: 10}
  factors: {}
  checks:
    - {id: ten, measure: own, name: completed, of: sum, from: 1s, against: {nodes: 5}, most: 1,
       label: the throughput of ten nodes relative to five}
  expect: refuted
  finding: >-
    If only a request's owner gets the confirmations, b is 0 and the throughput keeps rising. Ten nodes reached {ten} the
    throughput of five.
