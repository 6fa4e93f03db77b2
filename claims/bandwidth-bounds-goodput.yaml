version: 1
name: bandwidth-bounds-goodput
claim:
  episodes: [S1.E07]
  topic: Load and queues
  question: Does the bandwidth of slow links set the rate of writes?
  depends_on: the delay of the links
  says: The bandwidth of slow links sets the rate of writes.
  form: when
  stance: not-in-episode
  source: {heading: part 3}
  context: >-
    The episode names Shannon's limit, and lists bandwidth against latency as a trade-off. It says nothing about the
    rate of writes.
  theory: >-
    Each write must cross a link to a follower, so twice the bandwidth gives twice the writes. The rates themselves
    differ between environments, because a real link also carries packet headers.
  expect: supported
  finding: >-
    With twelve clients writing to three Raft nodes, links of 40 kB/s gave {rate} the writes of links of 20 kB/s.
  piloted: true
setup: >-
  Twelve clients write to three Raft nodes as fast as they are answered. Each link between nodes is limited to 40 kB/s
  in one run and to 20 kB/s in the other.
plan:
  nodes: 3
  time_limit: 4s
  workload: {name: register, mix: {write: 1}}
  load: {concurrency: 12, rate: 2000}
  faults:
    standing:
      - {fault: packets, shape: throttle, target: all, rate: 40000}
checks:
  - {id: rate, measure: goodput, from: 1s, against: {faults.standing.0.rate: 20000}, least: 1.7, most: 2.3,
     label: the write rate at 40 kB/s relative to 20 kB/s}
controls:
  - measure: goodput
    from: 1s
    least: 2
    label: the write rate without a limit relative to 40 kB/s
    with: {faults: ~}
    against: {faults.standing: [{fault: packets, shape: throttle, target: all, rate: 40000}]}
rival:
  with: {faults.standing.1: {fault: packets, shape: delay, target: all, delay: 100ms}}
  expect: refuted
  finding: >-
    On links with a delay of 100 ms, the round trips set the rate, and twice the bandwidth gave {rate} the writes.
