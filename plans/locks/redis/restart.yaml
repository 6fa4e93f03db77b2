# ../restart.yaml on five Redis servers.
# The first holder needs all of n1 to n3, so clients who split those votes must back off for longer than a try takes.
version: 1
name: restart
system: {folder: redis-locks, appendonly: "no"}
nodes: 5
time_limit: 5s
workload: {name: lock, keys: 1, extensions_max: 0}
load: {concurrency: 2, rate: 40}
client: {operation_timeout: 1s}
lock: {ttl: 10s, fencing: none, server_timeout: 150ms, retry_delay: 600ms}
faults:
  events:
    - {at: 0s, for: 2s, fault: partition, shape: bare-majority, target: clients}
    - {at: 0s, for: 4500ms, fault: pause, target: client}
    - {at: 2s, for: 100ms, fault: kill, target: n3}
expect: {operations: 3}
