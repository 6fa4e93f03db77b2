version: 1
name: "vacuous"
protocol: raft
nodes: 3
time_limit: 1s
stop_at_violation: false
seed: 1
workload:
  name: register
  keys: 8
  operations_per_key: 400
  concurrency_per_key: 4
  values: unique
  mix: {read: 5, write: 3, cas: 2}
load:
  mode: closed
  concurrency: 2
  rate: 40
client:
  operation_timeout: 50ms
  attempt_timeout: 1s
  retry: false
  sticky: true
  tokens: true
faults:
  events:
    - {at: 0s, for: 1s, fault: pause, target: "all"}
    - {at: 0s, when: snapshot-started, count: 1, after: 0s, for: 100ms, fault: kill, target: "that-node"}
node: {}
plants: []
expect: {operations: 50, faults: 2, recovery: 15s}
