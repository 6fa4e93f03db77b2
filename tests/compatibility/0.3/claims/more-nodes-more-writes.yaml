version: 1
name: more-nodes-more-writes
claim:
  episodes: [S1b.E35, S1b.E36]
  says: More replicas give more write throughput.
  context: >-
    The two episodes are outlines on the Universal Scalability Law and on Amdahl's law, by which serial work and coordination limit
    what more machines can gain. The claim is the hope that they limit. Two cluster sizes give a direction, and no fitted law.
  theory: >-
    Every write still goes through one leader. With 7 nodes, 18 of 21 clients pay an extra round trip through a follower, and with
    3 nodes only 14 do. The ratio is (3 + 18/2) / (7 + 14/2) = 0.86.
  expect: refuted
setup: 21 clients, spread evenly over Raft nodes that are 10 ms apart, write as fast as they are answered. The cluster has 7 nodes or 3.
plan:
  nodes: 7
  time_limit: 3s
  workload: {name: register, keys: 32, mix: {write: 1}}
  load: {concurrency: 21, rate: 0}
  faults:
    standing:
      - {fault: packets, shape: delay, target: all, delay: 10ms}
checks:
  - {measure: goodput, from: 500ms, against: {nodes: 3}, least: 1.2, label: the write rate of 7 nodes relative to 3}
controls:
  - {measure: goodput, from: 500ms, with: {nodes: 3, load.concurrency: 42}, against: {load.concurrency: 21}, least: 1.5,
     label: the write rate of 42 clients relative to 21}
