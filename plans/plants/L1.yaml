# Reproduces L1: the client does not subtract the acquisition time from the lock's validity.
#
# A client is paused after the grants and before it reads its clock. It resumes while another client holds the lock.
version: 1
name: L1
protocol: redlock
nodes: 5
time_limit: 6s
workload: {name: lock, keys: 1, extensions_max: 0}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
lock: {ttl: 500ms, work: 100ms}
plants: [L1]
faults:
  events:
    - {at: 200ms, for: 1s, fault: pause, target: client-acquiring}
    - {at: 1500ms, for: 1s, fault: pause, target: client-acquiring}
    - {at: 2800ms, for: 1s, fault: pause, target: client-acquiring}
    - {at: 4100ms, for: 1s, fault: pause, target: client-acquiring}
expect: {operations: 3}
