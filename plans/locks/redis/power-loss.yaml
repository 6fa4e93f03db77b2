# ../power-loss.yaml on five Redis servers.
# The first holder needs all of n1 to n3, so clients who split those votes must back off for longer than a try takes.
version: 1
name: power-loss
system: {folder: redis-locks, appendfsync: "no"}
nodes: 5
time_limit: 5s
workload: {name: lock, keys: 1, extensions_max: 0}
load: {concurrency: 2, rate: 40}
client: {operation_timeout: 1s}
lock: {ttl: 10s, fencing: none, server_timeout: 150ms, retry_delay: 600ms}
faults:
  events:
    # An agent tracks unsynced writes from its first fault or lease on. The first two events see to that before any lock is taken.
    - {at: 0s, for: 100ms, fault: pause, target: n3}
    - {at: 0s, for: 1s, fault: partition, shape: isolate-one, target: clients}
    - {at: 0s, for: 3s, fault: partition, shape: bare-majority, target: clients}
    - {at: 0s, for: 3500ms, fault: pause, target: client}
    - {at: 3s, for: 100ms, fault: power, target: n3}
expect: {operations: 3}
