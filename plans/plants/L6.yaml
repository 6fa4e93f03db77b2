# Reproduces L6: a failed extension is reported as a success.
#
# A holder resumes after its lease has expired, and extends a lock that now belongs to another client.
version: 1
name: L6
protocol: redlock
nodes: 5
time_limit: 6s
workload: {name: lock, keys: 1, extensions_max: 6}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
lock: {ttl: 500ms, work: 100ms}
plants: [L6]
faults:
  events:
    - {at: 200ms, for: 1s, fault: pause, target: client-holding}
    - {at: 1500ms, for: 1s, fault: pause, target: client-holding}
    - {at: 2800ms, for: 1s, fault: pause, target: client-holding}
    - {at: 4100ms, for: 1s, fault: pause, target: client-holding}
expect: {operations: 3}
