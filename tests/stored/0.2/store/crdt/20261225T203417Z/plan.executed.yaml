version: 1
name: "crdt"
protocol: crdt
nodes: 3
time_limit: 2s
stop_at_violation: false
seed: 7
workload:
  name: crdt-set
  keys: 1
  elements_per_key: 128
  size: 0
load:
  mode: closed
  concurrency: 3
  rate: 20
client:
  operation_timeout: 5s
  attempt_timeout: 1s
  retry: false
  sticky: true
  tokens: true
faults:
  events:
    - {at: 300ms, for: 800ms, fault: partition, shape: isolate-one, target: "n1"}
node: {}
plants: []
expect: {operations: 10, faults: 1, recovery: 15s}
