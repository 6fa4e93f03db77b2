version: 1
name: "search"
protocol: raft
nodes: 1
time_limit: 40s
stop_at_violation: true
seed: 5
system:
  folder: "system"
workload:
  name: set
  keys: 4
  elements_per_key: 256
load:
  mode: closed
  concurrency: 2
  rate: 20
client:
  operation_timeout: 1s
  attempt_timeout: 400ms
  retry: false
  sticky: true
  tokens: true
faults:
  repeat: 2
  events:
    - {round: 1, at: 0s, for: 2500ms, fault: disk, shape: full, target: "n1"}
node: {}
plants: []
expect: {operations: 10, faults: 0, recovery: 15s}
