version: 1
name: ntp-within-10-ms
claim:
  episodes: [S1.E03]
  topic: Clocks and locks
  question: Does NTP set a clock to within 10 ms?
  depends_on: whether both directions take equally long
  illustration: true
  says: NTP sets a clock to within 1 to 10 ms.
  form: when
  stance: asserts
  source: {statement: part 1}
  context: >-
    The episode gives this accuracy as NTP's limit, and names no network. We take delays that are usual on the Internet.
    The program has NTP's offset and its filter, but does not correct the clock's frequency or use several servers.
    The claim chrony-within-10-ms measures a real daemon.
  theory: >-
    A sample is wrong by half the difference between its two ways. The quickest of eight samples has a small difference,
    about a seventh of the mean delay. A difference that all samples share cannot be seen at all.
  expect: supported
  finding: >-
    In a model of NTP's filter, with exponentially distributed delays that are the same both ways,
    the mean error was {error:10 ms delay} ms for a
    delay of 10 ms, and {error:50 ms delay} ms for one of 50 ms.
  piloted: true
plan:
  nodes: 2
  time_limit: 1200s
  maelstrom:
    bin: programs/ntp.py
    args: [poll_s=16, samples=8, drift_ppm=15]
    workload: none
    latency: 10ms
    latency_dist: exponential
runs: 12
factors:
  network:
    10 ms delay: {}
    20 ms delay: {maelstrom.latency: 20ms}
    30 ms delay: {maelstrom.latency: 30ms}
    50 ms delay: {maelstrom.latency: 50ms}
checks:
  - {id: error, measure: own, name: error, from: 130s, least: 1, most: 10, label: the mean error of the clock in ms}
controls:
  - {measure: own, name: error, from: 130s, most: 0.5, with: {maelstrom.latency_dist: constant, maelstrom.args.2: drift_ppm=0},
     label: the mean error in ms with a constant delay and no drift}
rival:
  with: {faults: {standing: [{fault: packets, shape: delay, target: "n1>n2", delay: 40ms}]}}
  factors: {}
  expect: refuted
  finding: If one way takes 40 ms longer than the other, the mean error was {error} ms.
