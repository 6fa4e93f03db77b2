version: 1
name: clocks-beat-cap
claim:
  episodes: [S1.E09]
  related: [S1b.E13]
  topic: Consistency
  question: Do exact clocks let a consistent store answer every client in a partition?
  says: With exact clocks and commit wait, a consistent store can answer every client in a partition.
  form: can
  stance: not-in-episode
  source: {heading: part 3}
  context: >-
    The episode lists how Spanner “violates” CAP with GPS and atomic clocks. The quotation marks are its own, so it
    does not claim a real exception.
  theory: >-
    Clocks order the writes, but do not carry them across a partition. A minority that answers must miss the
    majority's writes.
  expect: refuted
  finding: >-
    A quorum store with commit wait and clocks that agree served {served} of the minority's requests in a partition,
    and {majority} of the majority's.
  piloted: true
setup: >-
  Five quorum nodes order writes by the time of day, and wait 10 ms before they acknowledge one. Their clocks agree.
  n1 and n2 cannot reach the other three. This is a model of commit wait, and not Spanner.
plan:
  protocol: quorum
  nodes: 5
  time_limit: 4s
  node: {stamps: clock, commit-wait: 10ms}
  workload: {name: register, keys: 4, mix: {read: 1, write: 1}}
  load: {concurrency: 10, rate: 100}
  client: {operation_timeout: 400ms}
  sim: {clock_offset: 0ms}
  faults:
    events:
      - {at: 500ms, for: 3500ms, fault: partition, shape: halves, target: "n1,n2"}
runs: {sim: 20, real: 6}
checks:
  - {id: served, measure: served, node: "n1,n2", from: 1500ms, to: 3500ms, least: 99%, in: median,
     label: the share of the minority's requests served}
  - {id: stale, measure: invalid, checker: linearizable, most: 0, in: all, label: a stale read}
controls:
  - {id: majority, measure: served, node: "n3,n4,n5", from: 1500ms, to: 3500ms, least: 90%,
     label: the share of the majority's requests served}
rival:
  with: {node.read-quorum: 1, node.write-quorum: 1}
  expect: refuted
  finding: >-
    With quorums of one it served {served}, but was not consistent: it read a stale value in {stale}.
