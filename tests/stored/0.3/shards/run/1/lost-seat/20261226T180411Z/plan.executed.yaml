version: 1
name: "lost-seat"
protocol: raft
nodes: 1
time_limit: 2s
stop_at_violation: false
seed: 1
system:
  folder: "system"
  durable: "no"
workload:
  name: seats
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
    - {at: 300ms, for: 200ms, fault: read-only, target: "n1"}
    - {at: 1s, for: 200ms, fault: kill, target: "n1"}
node: {}
plants: []
expect: {operations: 1, faults: 2, recovery: 15s}
