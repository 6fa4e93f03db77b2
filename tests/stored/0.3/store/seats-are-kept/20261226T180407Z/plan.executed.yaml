version: 1
name: "seats-are-kept"
protocol: raft
nodes: 1
time_limit: 1s
stop_at_violation: false
seed: 6
system:
  folder: "system"
workload:
  name: seats
load:
  mode: closed
  concurrency: 1
  rate: 10
client:
  operation_timeout: 5s
  attempt_timeout: 1s
  retry: false
  sticky: true
  tokens: true
faults: {}
node: {}
plants: []
expect: {operations: 1, faults: 0, recovery: 15s}
