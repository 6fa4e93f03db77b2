version: 1
name: "wallet"
protocol: raft
nodes: 3
time_limit: 4m
stop_at_violation: false
seed: 547237579
system:
  folder: "system"
  promises: races
workload:
  name: races
load:
  mode: closed
  concurrency: 4
  rate: 10
client:
  operation_timeout: 10s
  attempt_timeout: 1s
  retry: false
  sticky: true
  tokens: true
  nodes: "n1,n2"
faults: {}
races: {only: ["sign-up double-click at INSERT*", "top-up lose-reply at COMMIT"], skip: []}
node: {}
plants: []
expect: {operations: 0, faults: 0, recovery: 15s}
