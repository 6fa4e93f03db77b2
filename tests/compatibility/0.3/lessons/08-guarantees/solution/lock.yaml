version: 1
name: lock
seed: {{seed}}
protocol: redlock
nodes: 3
time_limit: 3s
workload: {name: lock, keys: 1, extensions_max: 0}
load: {concurrency: 2, rate: 10}
client: {operation_timeout: 1s}
lock:
  ttl: 800ms       # the lock expires after this time
  fencing: majority
  server_timeout: 500ms
faults:
  events:
    - {at: 200ms, for: 2s, fault: pause, target: client}   # a client that holds the lock
expect: {operations: 3}
