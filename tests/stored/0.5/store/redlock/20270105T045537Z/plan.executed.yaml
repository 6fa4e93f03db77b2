version: 1
name: "redlock"
protocol: redlock
nodes: 5
time_limit: 3m
stop_at_violation: false
seed: 1
workload:
  name: lock
  keys: 2
  extensions_max: 0
load:
  mode: closed
  concurrency: 4
  rate: 100
client:
  operation_timeout: 1s
  attempt_timeout: 1s
  retry: false
  sticky: true
  tokens: true
lock: {ttl: 800ms, fencing: majority, work: 2ms, server_timeout: 500ms, retry_delay: 50ms}
faults:
  events:
    - {round: 1, at: 500ms, for: 4s, fault: partition, shape: halves, target: "client"}
    - {round: 2, at: 500ms, for: 3s, fault: kill, target: "one"}
    - {round: 3, at: 500ms, for: 1s, fault: clock, shape: jump-forward, target: "one"}
    - {round: 4, at: 200ms, for: 2s, fault: gray, shape: slow-sync, target: "majority", delay: 150ms}
    - {round: 5, at: 500ms, for: 3s, fault: pause, target: "client"}
node: {}
plants: []
expect: {operations: 100, faults: 5, recovery: 30s}
