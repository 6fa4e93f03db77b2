version: 1
name: chrony-within-10-ms
claim:
  episodes: [S1.E03]
  topic: Clocks and locks
  question: Does chrony find the time to within 10 ms?
  depends_on: whether both directions take equally long
  says: NTP finds the time to within 10 ms.
  form: when
  stance: asserts
  source: {statement: part 1}
  context: The episode gives 1 to 10 ms as NTP's limit, and names no network. We test the upper figure.
  theory: >-
    NTP assumes that a request and its reply take equally long. Its error is half the difference between the two, however
    long the round trip is, and no number of samples can reveal it.
  expect: supported
  finding: With 30 ms in each direction, chrony's median error was {error} ms.
  piloted: true
setup: >-
  One chronyd takes its time from another through a relay, at which the packets are delayed. It serves the time that it
  believes. Clients compare that with the machine's clock, which is the source's too. The follower is restarted once the
  link is slow, so that it has no earlier samples.

  Both run with the flag -x, and without the right to set a clock. They share one oscillator, so this measures only the error
  that the network causes, and none from drift. The follower starts with the right time, and the delay has no jitter.

  The published runs shared their machine with other tests.
plan:
  system: systems/chrony
  time_limit: 7s
  faults:
    standing:
      - {fault: packets, shape: delay, target: "n1>n3", delay: 30ms}
      - {fault: packets, shape: delay, target: "n2>n3", delay: 30ms}
    events:
      - {at: 0s, for: 100ms, fault: kill, target: n1}
checks:
  - {id: error, measure: own, name: error, of: p50, from: 5s, most: 10, label: the median error in ms}
controls:
  - {measure: own, name: limit, of: min, from: 5s, least: 30,
     label: "the limit in ms that chrony gives for its error, which includes half the round trip"}
  - {measure: own, name: uncertainty, of: p50, from: 5s, most: 1, label: the uncertainty of the measurement in ms}
rival:
  with: {faults.standing.0.delay: 70ms}
  environments: [real]
  expect: refuted
  finding: When one direction took 70 ms, it was {error} ms.
