# The same as locks/restart, on five Redis servers.
version: 1
name: restart
system: {folder: redis-locks, appendonly: "no"}
nodes: 5
time_limit: 7s
workload: {name: lock, keys: 1, extensions_max: 0}
load: {concurrency: 2, rate: 10}
client: {operation_timeout: 1s}
lock: {ttl: 10s, fencing: none, server_timeout: 300ms, retry_delay: 300ms}
faults:
  events:
    - {at: 0s, for: 2500ms, fault: partition, shape: bare-majority, target: clients}
    - {at: 0s, for: 6s, fault: pause, target: client}
    - {at: 3s, for: 100ms, fault: kill, target: n3}
expect: {operations: 3}
