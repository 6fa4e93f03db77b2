version: 1
name: lock
seed: 7
protocol: redlock
nodes: 3
time_limit: 3s
workload: {name: lock, keys: 1, extensions_max: 0}
load: {concurrency: 2, rate: 15}
client: {operation_timeout: 1s}
lock: {ttl: 800ms, fencing: none, server_timeout: 500ms}
faults:
  events:
    - {at: 200ms, for: 2s, fault: pause, target: client}
expect: {operations: 3}
