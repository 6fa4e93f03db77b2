version: 1
name: "problem-1"
protocol: raft
nodes: 1
time_limit: 179s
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
  repeat: 6
  events:
    - {round: 1, at: 0s, when: file-call, call: sync, file: "log", follows: "itself", within: 1s, skip: true, count: 4, after: 0s, for: 100ms, fault: kill, target: "that-node"}
    - {round: 1, at: 1050ms, when: file-call, call: write, file: "log", follows: "start", within: 3550ms, skip: true, node: "that-node", count: 1, after: 0s, for: 100ms, fault: kill, target: "that-node"}
    - {round: 1, at: 4600ms, when: file-call, call: sync, file: "log", follows: "start", within: 3550ms, skip: true, node: "that-node", count: 1, after: 0s, for: 100ms, fault: power, target: "that-node"}
node: {}
plants: []
expect: {operations: 10, faults: 3, recovery: 15s}
