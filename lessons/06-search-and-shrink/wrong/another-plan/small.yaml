# found with seed 16
version: 1
name: "shrunk"
protocol: raft
nodes: 3
time_limit: 1s
stop_at_violation: false
seed: 107
workload:
  name: script
  operations:
    - {at: 0s, client: 0, f: write, key: "r2", value: "1-1"}
load:
  mode: closed
  concurrency: 1
  rate: 500
client:
  operation_timeout: 5s
  attempt_timeout: 1s
  retry: false
  sticky: true
  tokens: true
faults:
  events:
    - {at: 0s, for: 500ms, fault: partition, shape: isolate-one, target: "leader"}
node:
  election-timeout: "500ms"
plants: [R19]
expect: {operations: 0, faults: 0, recovery: 15s}
