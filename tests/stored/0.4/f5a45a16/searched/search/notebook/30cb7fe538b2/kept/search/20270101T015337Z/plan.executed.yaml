version: 1
name: "search"
protocol: raft
nodes: 1
time_limit: 55s
stop_at_violation: true
seed: 12
system:
  folder: "system"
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
  repeat: 2
  events:
    - {round: 1, at: 0s, for: 2950ms, fault: power, target: "one"}
    - {round: 1, at: 50ms, when: file-call, call: write, file: "log", follows: "create log", within: 7350ms, skip: true, node: "that-node", count: 1, after: 0s, for: 100ms, fault: kill, target: "that-node"}
node: {}
plants: []
expect: {operations: 10, faults: 0, recovery: 15s}
