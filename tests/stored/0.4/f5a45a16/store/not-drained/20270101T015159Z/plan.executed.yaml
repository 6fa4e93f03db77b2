version: 1
name: "not-drained"
protocol: raft
nodes: 1
time_limit: 5s
stop_at_violation: false
seed: 1
system:
  folder: "system"
  promises: set-full
workload:
  name: set
  keys: 4
  elements_per_key: 256
load:
  mode: closed
  concurrency: 4
  rate: 12
client:
  operation_timeout: 2s
  attempt_timeout: 1s
  retry: false
  sticky: true
  tokens: true
faults:
  events:
    - {at: 2s, for: 300ms, fault: shutdown, target: "n1"}
node: {}
plants: []
expect: {operations: 10, faults: 1, recovery: 15s, drain: true}
