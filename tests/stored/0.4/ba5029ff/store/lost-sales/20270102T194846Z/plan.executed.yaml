version: 1
name: "lost-sales"
protocol: raft
nodes: 1
time_limit: 20s
stop_at_violation: true
seed: 1
system:
  folder: "system"
  promises: footprints
  mode: "forgetful"
workload:
  name: write
load:
  mode: closed
  concurrency: 2
  rate: 10
client:
  operation_timeout: 10s
  attempt_timeout: 1s
  retry: false
  sticky: true
  tokens: true
faults:
  events:
    - {round: 1, at: 1s, for: 300ms, fault: pause, target: "n1"}
    - {round: 2, at: 500ms, for: 300ms, fault: kill, target: "n1"}
node: {}
plants: []
expect: {operations: 5, faults: 2, recovery: 6s}
