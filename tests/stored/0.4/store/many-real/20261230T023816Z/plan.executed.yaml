version: 1
name: "many-real"
protocol: raft
nodes: 3
time_limit: 24s
stop_at_violation: false
seed: 1
workload:
  name: register
  keys: 2
  operations_per_key: 400
  concurrency_per_key: 4
  values: unique
  mix: {read: 5, write: 3, cas: 2}
load:
  mode: closed
  concurrency: 3
  rate: 8
client:
  operation_timeout: 1s
  attempt_timeout: 1s
  retry: false
  sticky: true
  tokens: true
faults:
  events:
    - {at: 1s, for: 500ms, fault: partition, shape: isolate-one, target: "follower", reject: true}
    - {at: 3s, for: 1s, fault: partition, target: "n2", to: "n1"}
    - {at: 5s, for: 1s, fault: packets, shape: delay, target: "all", to: "clients", delay: 20ms}
    - {at: 7s, for: 500ms, fault: pause, target: "follower"}
    - {at: 8s, for: 500ms, fault: clock, shape: jump-forward, target: "one"}
    - {at: 9s, for: 2s, fault: disk, shape: slow, target: "leader", delay: 20ms}
    - {at: 12s, when: file-call, call: sync, file: "#.log", within: 3s, count: 1, after: 0s, for: 200ms, fault: kill, target: "that-node"}
    - {at: 16s, for: 200ms, fault: power, target: "follower"}
    - {at: 18s, for: 500ms, fault: transfer, target: "follower"}
    - {at: 20s, for: 500ms, fault: disk, shape: truncate, target: "follower", files: ["OPTIONS-*"], bytes: 10}
node: {}
plants: []
expect: {operations: 10, faults: 8, recovery: 15s}
