version: 1
name: "problem-2"
protocol: raft
nodes: 1
time_limit: 100s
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
    - {round: 1, at: 0s, for: 450ms, fault: disk, shape: sync-error, target: "all"}
    - {round: 1, at: 350ms, for: 100ms, fault: power, target: "one"}
node: {}
plants: []
expect: {operations: 10, faults: 2, recovery: 15s}
