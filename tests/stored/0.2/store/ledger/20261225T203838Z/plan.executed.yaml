version: 1
name: "ledger"
protocol: raft
nodes: 2
time_limit: 2s
stop_at_violation: false
seed: 7
system:
  folder: "system"
  promises: linearizable
  greeting: "hello"
  numbers: "text"
workload:
  name: register
  keys: 2
  operations_per_key: 400
  concurrency_per_key: 4
  values: unique
  mix: {read: 5, write: 3, cas: 2}
load:
  mode: closed
  concurrency: 2
  rate: 40
client:
  operation_timeout: 5s
  attempt_timeout: 1s
  retry: false
  sticky: true
  tokens: true
faults:
  events:
    - {at: 200ms, for: 300ms, fault: shutdown, target: "follower"}
node: {}
plants: []
expect: {operations: 10, faults: 1, recovery: 15s}
