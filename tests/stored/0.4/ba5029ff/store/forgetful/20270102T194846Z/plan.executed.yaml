version: 1
name: "forgetful"
protocol: raft
nodes: 1
time_limit: 2s
stop_at_violation: false
seed: 1
system:
  folder: "system"
  mode: "forgetful"
workload:
  name: set
  keys: 4
  elements_per_key: 256
load:
  mode: closed
  concurrency: 2
  rate: 20
client:
  operation_timeout: 5s
  attempt_timeout: 1s
  retry: false
  sticky: true
  tokens: true
faults:
  events:
    - {at: 1s, for: 200ms, fault: kill, target: "n1"}
node: {}
plants: []
expect: {operations: 5, faults: 1, recovery: 5s}
