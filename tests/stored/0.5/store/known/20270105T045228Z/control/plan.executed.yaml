version: 1
name: "known"
protocol: raft
nodes: 1
time_limit: 18748057572ns
stop_at_violation: false
seed: 1
system:
  folder: "system"
  promises: footprints
workload:
  name: write
load:
  mode: closed
  concurrency: 2
  rate: 10
client:
  operation_timeout: 10s
  attempt_timeout: 1s
  retry: false
  sticky: true
  tokens: true
faults: {}
node: {}
plants: []
expect: {operations: 1, faults: 0, recovery: 6s}
