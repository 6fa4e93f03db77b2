version: 1
name: crash-tolerance-is-enough
claim:
  episodes: [S1.E11]
  topic: Partitions and failures
  question: Without an adversary, is tolerating crashes enough to keep data safe?
  says: Without an adversary, tolerating crashes is enough to keep data safe.
  form: always
  stance: not-in-episode
  source: {heading: part 1}
  context: >-
    The episode holds that few systems need Byzantine fault tolerance, mainly those with adversaries or several owners.
    It also notes that Byzantine failures occur in practice.
  theory: >-
    Checksums turn a corrupt packet into a lost one, which Raft tolerates. A disk that falsely reports a sync makes its
    node lie without any adversary. The write then exists on one node only, and a majority without that node forgets it.
  expect: refuted
  finding: >-
    Raft lost a write in {lost:a disk that lies} when a follower's disk faked its syncs, that follower lost power, the
    other was cut off and the leader was killed. With corrupt packets in place of the disk, it did in {lost:corrupt
    packets}.
  piloted: true
setup: >-
  Three Raft nodes, led by n1. While n3 is cut off, n1 and n2 acknowledge writes, and n2 has either corrupt packets or a
  disk that reports syncs that it has not done. Then n2 loses power and n1 is killed. n2 comes back, and carries on with
  n3.
environments: [sim]
plan:
  nodes: 3
  time_limit: 7s
  workload: {name: register, keys: 8, mix: {read: 4, write: 1}}
  load: {concurrency: 6, rate: 100}
  client: {operation_timeout: 300ms}
  faults:
    standing:
      - {fault: transfer, target: n1}
    events:
      - {at: 700ms, for: 1400ms, fault: packets, shape: corrupt, target: n2}
      - {at: 500ms, for: 1600ms, fault: partition, shape: isolate-one, target: n3}
      - {at: 2s, for: 300ms, fault: power, target: n2}
      - {at: 2s, for: 5s, fault: kill, target: n1}
factors:
  defect:
    corrupt packets: {}
    a disk that lies: {faults.events.0.fault: disk, faults.events.0.shape: lie}
checks:
  - {id: lost, measure: invalid, checker: linearizable, most: 0, label: a lost write}
controls:
  - {measure: invalid, checker: linearizable, most: 0, with: {faults.events.0: ~}, label: a lost write while n2 had no defect}
rival:
  with: {faults.events.1: ~}
  expect: supported
  finding: >-
    Without the partition, it lost a write in {lost}.
