version: 1
name: "lock"
protocol: redlock
nodes: 3
time_limit: 3s
stop_at_violation: false
seed: 7
workload:
  name: lock
  keys: 1
  extensions_max: 0
load:
  mode: closed
  concurrency: 2
  rate: 15
client:
  operation_timeout: 1s
  attempt_timeout: 1s
  retry: false
  sticky: true
  tokens: true
lock: {ttl: 800ms, fencing: none, work: 2ms, server_timeout: 500ms, retry_delay: 50ms}
faults:
  events:
    - {at: 200ms, for: 2s, fault: pause, target: "client"}
node: {}
plants: []
expect: {operations: 3, faults: 1, recovery: 15s}
