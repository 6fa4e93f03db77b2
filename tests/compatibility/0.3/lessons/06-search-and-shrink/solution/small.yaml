# One possible result. The shrinker finds another for each seed.
version: 1
name: shrunk
seed: 1
nodes: 3
time_limit: 3s
workload:
  name: script
  operations:
    - {at: 1100ms, client: 0, f: write, key: r1, value: "5-1"}
load: {concurrency: 1}
faults:
  events:
    - {at: 0s, for: 500ms, fault: transfer, target: n1}
    - {at: 1s, for: 2s, fault: partition, shape: isolate-one, target: n1}
node: {election-timeout: 500ms, heartbeat: 50ms}
plants: [R19]
expect: {operations: 0, faults: 0}
