version: 1
name: "problem-1-3"
protocol: raft
nodes: 1
time_limit: 99s
stop_at_violation: true
system:
  folder: "../../../../../notebook"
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
  repeat: 6
  events:
    - {round: 1, at: 0s, for: 350ms, fault: disk, shape: full, target: "majority", share: 100}
    - {round: 1, at: 250ms, for: 100ms, fault: power, target: "all"}
node: {}
plants: []
expect: {operations: 10, faults: 2, recovery: 15s}
