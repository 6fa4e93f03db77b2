version: 1
name: retries-before-timeout
claim:
  episodes: [S1b.E06]
  topic: Retries, breakers and timeouts
  question: Is a collapse inevitable if the retry rate times the timeout is above 2?
  says: A collapse is inevitable if the retry rate times the timeout is above 2.
  form: always
  stance: asserts
  source: {statement: part 1}
  context: >-
    The episode blames retries that come sooner than the timeout. It gives P(cascade) = 1 - 1 / (retry rate x timeout),
    and calls a collapse inevitable above 0.5. We read the retry rate as one over the interval. Ten retries a second
    and a timeout of 300 ms then give 0.67.
  theory: >-
    While the server is behind, each request is sent three times. So a backlog grows for good only if three times the
    load exceeds the capacity. The formula thus gives the share of all loads at which a stall causes a collapse. Above
    0.5, that includes every server that is at least half loaded, but not every idler one.
  expect: refuted
  finding: >-
    The warning holds for a busy server, but not at every load. With a retry every 100 ms and a timeout of 300 ms, a
    server that needs 5 ms on average served {served:20 % load} % after a stall at 20 % load, and {served:40 % load} % at 40 %.
  piloted: true
setup: >-
  One server can answer 200 requests a second, and serves every copy of a request. It is frozen for 1 s. It has
  collapsed if it serves at most 20 % of the requests 13 s later.
plan:
  nodes: 2
  time_limit: 17s
  maelstrom:
    bin: programs/retries.py
    args: [rate=20, timeout_ms=300, interval_ms=100, mean_work_ms=5]
    workload: none
    latency: 1ms
  faults:
    events:
      - {at: 1s, for: 1s, fault: pause, target: n2}
runs: 12
factors:
  load:
    10 % load: {}
    20 % load: {maelstrom.args.0: rate=40}
    30 % load: {maelstrom.args.0: rate=60}
    40 % load: {maelstrom.args.0: rate=80}
    50 % load: {maelstrom.args.0: rate=100}
checks:
  - {id: served, measure: own, name: served, from: 15s, most: 20, in: median, label: the percentage of requests served}
controls:
  - {measure: own, name: served, from: 15s, least: 90, with: {maelstrom.args.0: rate=100, maelstrom.args.2: interval_ms=300},
     label: the percentage served at 50 % load without retries}
rival:
  with: {maelstrom.args.1: timeout_ms=1000}
  factors:
    load:
      20 % load: {maelstrom.args.0: rate=40}
      30 % load: {maelstrom.args.0: rate=60}
  expect: supported
  finding: With a timeout of 1 s, for which the formula gives 0.9, it served {served} % at 20 % and at 30 % load.
