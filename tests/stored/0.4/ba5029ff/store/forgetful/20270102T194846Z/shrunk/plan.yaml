version: 1
name: "forgetful"
nodes: 1
time_limit: 159s
stop_at_violation: true
system:
  folder: "../system"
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
  repeat: 13
  events:
    - {round: 1, at: 0s, for: 200ms, fault: kill, target: "n1"}
node: {}
plants: []
expect: {operations: 10, faults: 1, recovery: 5s}
