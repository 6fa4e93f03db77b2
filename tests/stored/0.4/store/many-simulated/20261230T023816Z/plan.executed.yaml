version: 1
name: "many-simulated"
protocol: raft
nodes: 3
time_limit: 12s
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
  rate: 10
client:
  operation_timeout: 1s
  attempt_timeout: 1s
  retry: false
  sticky: true
  tokens: true
faults:
  events:
    - {at: 500ms, for: 500ms, fault: packets, shape: loss, target: "all"}
    - {at: 1s, for: 500ms, fault: clock, shape: jump-back, target: "follower"}
    - {at: 1500ms, for: 500ms, fault: disk, shape: slow, target: "leader"}
    - {at: 2s, for: 500ms, fault: gray, shape: slow-peers, target: "follower"}
    - {at: 3s, for: 300ms, fault: kill, target: "follower"}
    - {at: 3500ms, for: 300ms, fault: power, target: "follower"}
    - {at: 4s, for: 300ms, fault: pause, target: "follower"}
    - {at: 4500ms, for: 300ms, fault: members, shape: demote, target: "follower"}
    - {at: 6s, for: 300ms, fault: transfer, target: "follower"}
    - {at: 7s, for: 4s, fault: partition, shape: isolate-one, target: "leader"}
node:
  read-mode: "local"
plants: []
expect: {operations: 10, faults: 10, recovery: 15s}
