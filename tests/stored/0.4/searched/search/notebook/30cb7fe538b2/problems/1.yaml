version: 1
name: "problem-1"
protocol: raft
nodes: 1
time_limit: 6800ms
stop_at_violation: true
system:
  folder: "../../../../../notebook"
workload:
  name: set
  keys: 4
  elements_per_key: 256
load:
  mode: closed
  concurrency: 2
  rate: 20
client:
  operation_timeout: 1s
  attempt_timeout: 400ms
  retry: false
  sticky: true
  tokens: true
faults:
  events:
    - {at: 2s, when: file-call, call: write, file: "log", follows: "create log", within: 3700ms, skip: true, count: 1, after: 0s, for: 100ms, fault: kill, target: "that-node"}
node: {}
plants: []
expect: {operations: 10, faults: 1, recovery: 15s}
