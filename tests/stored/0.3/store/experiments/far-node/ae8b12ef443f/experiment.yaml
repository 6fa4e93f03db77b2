version: 1
name: far-node
question: Do writes stay fast when one of three nodes is far away?
setup: One node is 40 ms from the others.
plan:
  nodes: 3
  time_limit: 1s
  workload: {name: register, keys: 1, mix: {read: 1, write: 3}}
  load: {concurrency: 3, rate: 20}
  faults:
    standing:
      - {fault: transfer, target: n1}
      - {fault: packets, shape: delay, target: n3, delay: 40ms}
  expect: {operations: 1}
factors:
  protocol: [raft]
  network: {far: {}}
checks:
  - {measure: p50, f: write, node: n1, from: 0s, to: 1s, most: 20ms, in: all, where: {network: far}, label: write latency}
  - {measure: invalid, checker: linearizable, most: 0, in: some}
  - {measure: count, counter: syncs, least: 1, in: median, with: {load.rate: 20}}
  - {measure: p99, least: 2, against: {faults.standing.1: ~}}
controls:
  - {measure: served, least: 50%}
runs: {sim: 6, real: 6}
environments: [sim]
