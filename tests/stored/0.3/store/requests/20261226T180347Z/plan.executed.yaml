version: 1
name: "requests"
protocol: raft
nodes: 2
time_limit: 2s
stop_at_violation: false
seed: 1
system:
  folder: "system"
  success: "50%"
workload:
  name: requests
load:
  mode: closed
  concurrency: 2
  rate: 15
client:
  operation_timeout: 2s
  attempt_timeout: 1s
  retry: false
  sticky: true
  tokens: true
faults:
  events:
    - {at: 500ms, for: 700ms, fault: kill, target: "n1"}
node: {}
plants: []
expect: {operations: 1, faults: 1, recovery: 1m, every_node: true}
