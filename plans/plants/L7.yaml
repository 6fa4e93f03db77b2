# Reproduces L7: an extension recreates an expired lock.
#
# A holder resumes after its lease has expired. It finds the lock free and extends it, although other clients have held
# it since.
version: 1
name: L7
protocol: redlock
nodes: 5
time_limit: 6s
workload: {name: lock, keys: 1, extensions_max: 6}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
lock: {ttl: 500ms}
plants: [L7]
faults:
  events:
    - {at: 0s, for: 1500ms, fault: pause, target: client-holding}
    - {at: 800ms, for: 1500ms, fault: pause, target: client-holding}
    - {at: 2600ms, for: 1500ms, fault: pause, target: client-holding}
    - {at: 3400ms, for: 1500ms, fault: pause, target: client-holding}
expect: {operations: 3}
