version: 1
name: "search"
protocol: raft
nodes: 1
time_limit: 245s
stop_at_violation: true
seed: 10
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
  events:
    - {round: 1, at: 0s, for: 500ms, fault: disk, shape: error, target: "n1", calls: 1}
    - {round: 2, at: 0s, for: 100ms, fault: power, target: "all"}
    - {round: 3, at: 0s, for: 500ms, fault: disk, shape: short-write, target: "n1", calls: 1}
    - {round: 4, at: 0s, for: 100ms, fault: power, target: "all"}
    - {round: 5, at: 0s, for: 500ms, fault: disk, shape: full, target: "n1", calls: 1}
    - {round: 6, at: 0s, for: 100ms, fault: power, target: "all"}
    - {round: 7, at: 0s, for: 2500ms, fault: disk, shape: sync-error, target: "n1"}
    - {round: 8, at: 500ms, for: 100ms, fault: kill, target: "n1"}
    - {round: 9, at: 0s, for: 2500ms, fault: disk, shape: error, target: "n1"}
    - {round: 10, at: 500ms, for: 100ms, fault: kill, target: "n1"}
    - {round: 11, at: 0s, for: 2500ms, fault: disk, shape: short-write, target: "n1"}
    - {round: 12, at: 500ms, for: 100ms, fault: kill, target: "n1"}
    - {round: 13, at: 0s, for: 1700ms, fault: request, shape: lose-reply, target: "all", share: 50}
    - {round: 14, at: 0s, when: file-call, call: write, file: "log", follows: "itself", within: 1s, skip: true, race: true, count: 3, after: 0s, for: 100ms, fault: kill, target: "that-node"}
    - {round: 15, at: 0s, when: file-call, call: sync, file: ".", follows: "itself", within: 1s, skip: true, node: "that-node", count: 4, after: 0s, for: 100ms, fault: kill, target: "that-node"}
node: {}
plants: []
expect: {operations: 10, faults: 0, recovery: 15s}
