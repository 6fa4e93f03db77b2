version: 1
name: "far-node"
protocol: raft
nodes: 3
time_limit: 1s
stop_at_violation: false
seed: 2
workload:
  name: register
  keys: 1
  operations_per_key: 400
  concurrency_per_key: 4
  values: unique
  mix: {read: 1, write: 3, cas: 0}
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
  standing:
    - {fault: transfer, target: "n1"}
    - {fault: packets, shape: delay, target: "n3", delay: 40ms}
node: {}
plants: []
expect: {operations: 1, faults: 0, recovery: 15s}
