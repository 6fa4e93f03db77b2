version: 1
name: "problem-2"
nodes: 1
time_limit: 96s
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
  repeat: 3
  events:
    - {round: 1, at: 0s, for: 500ms, fault: disk, shape: short-write, target: "n1", calls: 1}
    - {round: 2, at: 0s, for: 100ms, fault: power, target: "all"}
node: {}
plants: []
expect: {operations: 10, faults: 2, recovery: 15s}
