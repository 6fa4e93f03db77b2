# Anybody can release the lock. A later kill does not explain the two holders.
# expect: invalid
# says: lock-overlap: invalid
version: 1
seed: 1
system: {folder: ../toy, server: latch, mode: anybody-releases}
nodes: 3
time_limit: 4s
workload: {name: lock, keys: 1}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
lock: {work: 20ms}
faults: {events: [{at: 3s, for: 300ms, fault: kill, target: n3}]}
