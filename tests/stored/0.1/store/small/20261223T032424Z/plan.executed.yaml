version: 1
name: "small"
protocol: raft
nodes: 3
time_limit: 5s
stop_at_violation: false
seed: 7
workload:
  name: register
  keys: 3
  operations_per_key: 400
  concurrency_per_key: 4
  values: unique
  mix: {read: 5, write: 3, cas: 2}
load:
  mode: closed
  concurrency: 3
  rate: 40
client:
  operation_timeout: 1s
  attempt_timeout: 1s
  retry: false
  sticky: true
faults:
  events:
    - {at: 1s, for: 2s, fault: partition, shape: isolate-one, target: "leader"}
node:
  log-level: "info"
  snapshot-every: "50"
  snapshot-keep: "10"
plants: []
expect: {operations: 50, faults: 1}
