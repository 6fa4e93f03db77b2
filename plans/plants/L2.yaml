# Reproduces L2: a release deletes the lock even if another client owns it.
#
# A holder resumes after its lease has expired, and releases a lock that now belongs to another client.
version: 1
name: L2
protocol: redlock
nodes: 5
time_limit: 6s
workload: {name: lock, keys: 1, extensions_max: 0}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
lock: {ttl: 500ms, work: 100ms}
plants: [L2]
faults:
  events:
    - {at: 200ms, for: 1s, fault: pause, target: client}
    - {at: 1500ms, for: 1s, fault: pause, target: client}
    - {at: 2800ms, for: 1s, fault: pause, target: client}
    - {at: 4100ms, for: 1s, fault: pause, target: client}
expect: {operations: 3}
