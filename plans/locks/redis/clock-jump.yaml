# ../clock-jump.yaml on five Redis servers.
version: 1
name: clock-jump
system: {folder: redis-locks}
nodes: 5
time_limit: 5s
workload: {name: lock, keys: 1, extensions_max: 0}
load: {concurrency: 2, rate: 40}
client: {operation_timeout: 1s}
lock: {ttl: 10s, fencing: none, server_timeout: 500ms}
faults:
  events:
    - {at: 0s, for: 1s, fault: partition, shape: bare-majority, target: clients}
    - {at: 0s, for: 4s, fault: pause, target: client}
    - {at: 1s, for: 3s, fault: clock, shape: jump-forward, target: n3}
expect: {operations: 3}
