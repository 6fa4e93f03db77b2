version: 1
name: one-queue-beats-four
claim:
  episodes: [S1b.E33, S1b.E34]
  topic: Load and queues
  question: Do servers that share a queue answer much sooner?
  depends_on: how the separate queues are picked
  says: Servers that share a queue answer sooner and hold fewer requests.
  form: when
  stance: not-in-episode
  source: {heading: its list of topics}
  context: >-
    Both episodes are only outlines. They name the M/M/1 and M/M/c queues and Little's law, without a statement. We test
    the textbook result that connects them.
  theory: >-
    At 80 % load the mean latency is 1.75 service times for M/M/4 and 5 for M/M/1, a ratio of 0.35. By Little's law the
    number of open requests is the arrival rate times the latency, so it has the same ratio.
  expect: supported
  finding: >-
    At 80 % load, four workers with one shared queue had {mean} the latency of four whose own queues are picked at
    random.
  piloted: true
setup: >-
  Four workers each need 5 ms on average for a request, and 640 requests arrive each second, which is 80 % load. Either
  the workers share one queue, or each has its own queue and requests pick one at random. An open request is one that is
  waiting or being served.
plan:
  protocol: service
  nodes: 1
  time_limit: 10s
  node: {calls: none, workers: 4, service-time: 5ms, service-law: exponential}
  workload: {name: register, keys: 16, concurrency_per_key: 64, mix: {read: 1}}
  load: {mode: open, concurrency: 20, rate: 640}
  client: {balance: random}
runs: {sim: 20, real: 6}
checks:
  - {id: mean, measure: mean, from: 1s, against: {nodes: 4, node.workers: 1}, most: 0.6,
     label: the mean latency with one queue relative to four}
  - {measure: open, from: 1s, against: {nodes: 4, node.workers: 1}, most: 0.6,
     label: the number of open requests with one queue relative to four}
controls:
  # The theory is 5 service times. One short run at 80 % load has a standard deviation of about 0.6.
  - {measure: mean, from: 1s, with: {nodes: 4, node.workers: 1}, least: 15ms, most: 40ms,
     label: the mean latency with four queues}
rival:
  with: {client.balance: fewest}
  expect: refuted
  finding: >-
    Against a balancer that picks the emptiest queue, they had {mean}.
