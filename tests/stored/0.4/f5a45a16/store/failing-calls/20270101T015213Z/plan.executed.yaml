version: 1
name: "failing-calls"
protocol: raft
nodes: 1
time_limit: 6s
stop_at_violation: false
seed: 1
system:
  folder: "system"
  mode: "plain"
workload:
  name: set
  keys: 4
  elements_per_key: 256
load:
  mode: closed
  concurrency: 2
  rate: 8
client:
  operation_timeout: 5s
  attempt_timeout: 1s
  retry: false
  sticky: true
  tokens: true
faults:
  events:
    - {at: 1s, for: 2s, fault: disk, shape: error, target: "n1", files: ["log"], calls: 2}
    - {at: 4s, for: 1s, fault: request, shape: lose-reply, target: "n1", share: 50}
node: {}
plants: []
expect: {operations: 5, faults: 2, recovery: 5s}
